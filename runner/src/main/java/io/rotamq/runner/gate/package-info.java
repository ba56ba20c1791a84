/** {@code rotamq gate}: lists and resumes stopped devices in a Java worker pool's database. */
@NullMarked
package io.rotamq.runner.gate;

import org.jspecify.annotations.NullMarked;
