/** Reads the file of {@code rotamq apply}, which declares groups, streams and access rules. */
@Internal
@NullMarked
package io.rotamq.config.declaration;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
