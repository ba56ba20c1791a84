/**
 * Parsing of text that people type, shared by the configuration, the admin API and the command
 * line.
 */
@Internal
@NullMarked
package io.rotamq.formats.text;

import io.rotamq.formats.Internal;
import org.jspecify.annotations.NullMarked;
