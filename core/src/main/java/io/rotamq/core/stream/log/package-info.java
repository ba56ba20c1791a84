/**
 * The partitions of a stream on the {@code Log} port: appending, cached reading, searching and
 * retention.
 */
@NullMarked
package io.rotamq.core.stream.log;

import org.jspecify.annotations.NullMarked;
