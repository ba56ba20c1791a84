/** Which slot holds a partition, and how it moves to another under traffic. */
@NullMarked
package io.rotamq.core.stream.move;

import org.jspecify.annotations.NullMarked;
