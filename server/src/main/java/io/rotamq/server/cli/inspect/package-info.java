/** Commands that inspect a broker: {@code doctor}, {@code subscribe} and {@code openapi}. */
@NullMarked
package io.rotamq.server.cli.inspect;

import org.jspecify.annotations.NullMarked;
