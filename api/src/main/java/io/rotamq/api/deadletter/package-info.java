/**
 * Dead letters for operators: listing, searching, redriving and discarding them over all
 * partitions.
 */
@NullMarked
package io.rotamq.api.deadletter;

import org.jspecify.annotations.NullMarked;
