/** Delayed messages for operators: their routes and metrics. */
@NullMarked
package io.rotamq.server.stream.delayed;

import org.jspecify.annotations.NullMarked;
