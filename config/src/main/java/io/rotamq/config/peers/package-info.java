/** The settings of a cluster folder: its peers, its CAs, and the values that follow from them. */
@Internal
@NullMarked
package io.rotamq.config.peers;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
