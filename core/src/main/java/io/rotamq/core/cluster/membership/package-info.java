/** Which other nodes exist, and their routes and group members, as the registry reports them. */
@Internal
@NullMarked
package io.rotamq.core.cluster.membership;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
