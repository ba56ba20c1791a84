/**
 * Rebuilds a node's state from its store at start-up; start at {@link
 * io.rotamq.core.recovery.Recovery}.
 */
@Internal
@NullMarked
package io.rotamq.core.recovery;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
