/** Who a client is, and what it asks to do: its login, its certificate and the reserved names. */
@NullMarked
package io.rotamq.core.access;

import org.jspecify.annotations.NullMarked;
