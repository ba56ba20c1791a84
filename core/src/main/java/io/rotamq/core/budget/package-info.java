/** The node's memory budgets for messages and for sessions. */
@Internal
@NullMarked
package io.rotamq.core.budget;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
