/**
 * Connects to PostgreSQL as libpq does: its URL, service file, variables and password file, its
 * order of hosts, and its rules for TLS. The JDBC driver gets a socket that is already open, and
 * only logs in and runs statements.
 *
 * <p>Users try a URL with {@code psql}, and the driver would read it differently: it ignores
 * unknown parameters, and has no Unix sockets.
 */
@NullMarked
package io.rotamq.runner.postgres;

import org.jspecify.annotations.NullMarked;
