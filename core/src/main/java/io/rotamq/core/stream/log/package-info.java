/**
 * The partitions of a stream on the {@code Log} port: appending, cached reading, searching and
 * retention, and the queue that orders such operations.
 */
@NullMarked
package io.rotamq.core.stream.log;

import org.jspecify.annotations.NullMarked;
