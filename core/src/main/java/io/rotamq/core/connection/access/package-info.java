/** Who a client is, and what it asks to do: its login, its certificate and the reserved names. */
@NullMarked
package io.rotamq.core.connection.access;

import org.jspecify.annotations.NullMarked;
