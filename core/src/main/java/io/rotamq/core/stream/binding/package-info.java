/** Presents the members of a group as the consumers of its durable subscription. */
@Internal
@NullMarked
package io.rotamq.core.stream.binding;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
