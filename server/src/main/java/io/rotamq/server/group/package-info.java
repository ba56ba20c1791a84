/**
 * Plain and durable groups as one thing for operators: their views, changes, routes and metrics.
 *
 * <p>Beneath it are their {@code jobs}, the {@code sharing} rules, and the {@code conversion} of a
 * plain group.
 */
@NullMarked
package io.rotamq.server.group;

import org.jspecify.annotations.NullMarked;
