/** The stream options {@code deduplicate} and {@code sequence}, seen by devices and workers. */
@NullMarked
package io.rotamq.gate;

import org.jspecify.annotations.NullMarked;
