/** Flow control of deliveries: a session's credit, and the limit of each membership. */
@Internal
@NullMarked
package io.rotamq.core.flow;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
