/**
 * Changing the key, filter or partitions of a durable group: its later jobs go to a new stream,
 * which it reads once it has finished the earlier ones.
 */
@NullMarked
package io.rotamq.core.durablegroup.change;

import org.jspecify.annotations.NullMarked;
