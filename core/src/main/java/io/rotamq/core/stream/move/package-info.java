/** Which slot holds a partition, and how it moves to another under traffic. */
@Internal
@NullMarked
package io.rotamq.core.stream.move;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
