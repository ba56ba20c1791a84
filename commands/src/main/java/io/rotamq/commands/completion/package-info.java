/** Shell completion of commands, options, settings, and the names that a broker has. */
@NullMarked
package io.rotamq.commands.completion;

import org.jspecify.annotations.NullMarked;
