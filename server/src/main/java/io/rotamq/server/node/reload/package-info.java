/** Reloads the configuration of a running broker on SIGHUP. */
@NullMarked
package io.rotamq.server.node.reload;

import org.jspecify.annotations.NullMarked;
