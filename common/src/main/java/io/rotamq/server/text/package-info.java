/**
 * Parsing of text that people type, shared by the configuration, the admin API and the command
 * line.
 */
@Internal
@NullMarked
package io.rotamq.server.text;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
