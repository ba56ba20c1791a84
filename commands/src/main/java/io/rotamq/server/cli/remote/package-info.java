/** What a command needs to call the admin API of a running broker. */
@Internal
@NullMarked
package io.rotamq.server.cli.remote;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
