/** The cold tier: moves the oldest records of logs to an S3-compatible bucket or a directory. */
@NullMarked
package io.rotamq.storage.cold;

import org.jspecify.annotations.NullMarked;
