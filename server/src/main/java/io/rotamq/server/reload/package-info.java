/** Reloads the configuration of a running broker on SIGHUP. */
@NullMarked
package io.rotamq.server.reload;

import org.jspecify.annotations.NullMarked;
