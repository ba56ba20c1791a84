/** Bans of client identifiers, users and addresses: whom they refuse, and their API. */
@Internal
@NullMarked
package io.rotamq.server.security.ban;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
