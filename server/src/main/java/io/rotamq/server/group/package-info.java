/**
 * Plain and durable groups as one thing for operators: their views, changes, routes and metrics.
 */
@NullMarked
package io.rotamq.server.group;

import org.jspecify.annotations.NullMarked;
