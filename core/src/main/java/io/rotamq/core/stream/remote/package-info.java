/** Deliveries from the leaders of a stream's partitions to workers on any node. */
@NullMarked
package io.rotamq.core.stream.remote;

import org.jspecify.annotations.NullMarked;
