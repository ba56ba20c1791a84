/**
 * The program {@code rotamq}, and those of its commands that run the broker or work on its files.
 * The others are in the module {@code commands}.
 */
@NullMarked
package io.rotamq.server.cli;

import org.jspecify.annotations.NullMarked;
