/** The commands for users, ACL rules and device certificates. */
@Internal
@NullMarked
package io.rotamq.commands.access;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
