/**
 * What a durable group tells workers that keep checkpoints, so that those stay exact and small, and
 * notice a database that has lost commits.
 */
@Internal
@NullMarked
package io.rotamq.core.stream.progress;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
