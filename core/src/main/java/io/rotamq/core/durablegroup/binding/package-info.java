/** Presents the workers of a group as the workers of its durable group. */
@NullMarked
package io.rotamq.core.durablegroup.binding;

import org.jspecify.annotations.NullMarked;
