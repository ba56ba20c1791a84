/** Loads and reloads the configuration from the file, the environment and the command line. */
@NullMarked
package io.rotamq.server.config;

import org.jspecify.annotations.NullMarked;
