/** What all commands share: output, tables, prompts and exit statuses. */
@NullMarked
package io.rotamq.commands.terminal;

import org.jspecify.annotations.NullMarked;
