/** Runs the commands of the manual's pages as a reader does, and compares their output. */
@NullMarked
package io.rotamq.manual;

import org.jspecify.annotations.NullMarked;
