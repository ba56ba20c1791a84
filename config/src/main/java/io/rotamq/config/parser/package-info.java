/**
 * Parses values, YAML files and the environment against a schema, and reports errors with their
 * origin.
 */
@NullMarked
package io.rotamq.config.parser;

import org.jspecify.annotations.NullMarked;
