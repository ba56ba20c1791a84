/** Bans of client identifiers, users and addresses: their store, API and spread between nodes. */
@NullMarked
package io.rotamq.server.security.ban;

import org.jspecify.annotations.NullMarked;
