/** The type and key that consumers choose for a plain group, and how they combine with rules. */
@Internal
@NullMarked
package io.rotamq.core.choice;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
