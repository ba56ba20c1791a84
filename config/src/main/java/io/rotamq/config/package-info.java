/** Loads and reloads the configuration from the file, the environment and the command line. */
@Internal
@NullMarked
package io.rotamq.config;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
