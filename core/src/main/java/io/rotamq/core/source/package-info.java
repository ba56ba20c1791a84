/**
 * All that share groups and sessions know of streams: a group may be fed by a source that keeps its
 * messages itself.
 */
@Internal
@NullMarked
package io.rotamq.core.source;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
