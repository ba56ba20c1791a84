/** The command line {@code rotamq}: its arguments, its output and its exit statuses. */
@Internal
@NullMarked
package io.rotamq.server.cli;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
