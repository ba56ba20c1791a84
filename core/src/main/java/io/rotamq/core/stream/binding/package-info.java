/** Presents the members of a group as the consumers of its durable subscription. */
@NullMarked
package io.rotamq.core.stream.binding;

import org.jspecify.annotations.NullMarked;
