/** What all commands share: output, tables, prompts and exit statuses. */
@Internal
@NullMarked
package io.rotamq.server.cli.terminal;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
