/** Binds the workers that have subscribed on this node to their durable group. */
@NullMarked
package io.rotamq.core.durablegroup.binding;

import org.jspecify.annotations.NullMarked;
