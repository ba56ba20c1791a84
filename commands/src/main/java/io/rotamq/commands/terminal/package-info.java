/** What all commands share: output, tables, prompts and exit statuses. */
@Internal
@NullMarked
package io.rotamq.commands.terminal;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
