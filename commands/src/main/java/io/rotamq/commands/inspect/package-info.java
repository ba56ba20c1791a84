/** Commands that inspect a broker: {@code explain}, {@code trace} and {@code openapi}. */
@NullMarked
package io.rotamq.commands.inspect;

import org.jspecify.annotations.NullMarked;
