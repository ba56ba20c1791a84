/** The command for delayed messages. */
@NullMarked
package io.rotamq.commands.delayed;

import org.jspecify.annotations.NullMarked;
