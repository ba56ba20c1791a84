/** Loads and reloads the configuration from the file, the environment and the command line. */
@NullMarked
package io.rotamq.config;

import org.jspecify.annotations.NullMarked;
