/** What a command needs to call the admin API of a running broker. */
@Internal
@NullMarked
package io.rotamq.commands.remote;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
