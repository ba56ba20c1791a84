/**
 * The program {@code rotamq}, and those of its commands that run the broker or work on its files.
 * The others are in the module {@code commands}.
 */
@Internal
@NullMarked
package io.rotamq.server.cli;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
