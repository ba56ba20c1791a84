/** Runtime sharing rules: applied to groups, stored locally, and agreed through etcd. */
@Internal
@NullMarked
package io.rotamq.server.sharing;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
