/** The checks of {@code rotamq doctor}: of a machine, and of a running cluster. */
@NullMarked
package io.rotamq.server.doctor;

import org.jspecify.annotations.NullMarked;
