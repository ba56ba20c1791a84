/**
 * Parsing of text that people type, shared by the configuration, the admin API and the command
 * line.
 */
@NullMarked
package io.rotamq.formats.text;

import org.jspecify.annotations.NullMarked;
