/** Commands that diagnose a broker: {@code doctor} and {@code subscribe}. */
@NullMarked
package io.rotamq.server.cli.inspect;

import org.jspecify.annotations.NullMarked;
