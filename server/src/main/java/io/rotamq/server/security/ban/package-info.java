/** Bans of client identifiers, users and addresses: whom they refuse, and their API. */
@NullMarked
package io.rotamq.server.security.ban;

import org.jspecify.annotations.NullMarked;
