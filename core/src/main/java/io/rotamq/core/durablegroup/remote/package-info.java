/** Deliveries from the leaders of a stream's partitions to workers on any node. */
@NullMarked
package io.rotamq.core.durablegroup.remote;

import org.jspecify.annotations.NullMarked;
