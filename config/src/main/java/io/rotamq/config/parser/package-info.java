/**
 * Parses values, YAML files and the environment against a schema, and reports errors with their
 * origin.
 */
@Internal
@NullMarked
package io.rotamq.config.parser;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
