/** Who may use the admin port: tokens, the guard without them, and TLS. */
@NullMarked
package io.rotamq.server.admin.access;

import org.jspecify.annotations.NullMarked;
