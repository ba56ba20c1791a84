/** Streams for operators: start-up, blocking operations for the admin API, and their JSON views. */
@NullMarked
package io.rotamq.server.stream;

import org.jspecify.annotations.NullMarked;
