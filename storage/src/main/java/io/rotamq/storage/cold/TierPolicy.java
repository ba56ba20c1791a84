package io.rotamq.storage.cold;

import java.time.Duration;
import java.util.function.Predicate;

/**
 * When records move to the cold tier and when objects are deleted.
 *
 * @param logs selects by name the logs to offload; the segments of others remain readable
 * @param segmentBytes the size at which a segment is sealed
 * @param localBytes how much of each log stays local, unless it reaches {@code localAge}
 * @param localAge the age of the oldest local record at which a segment is sealed, full or not
 * @param deleteDelay how long an object outlives its last record, for backups that refer to it
 * @param cacheBytes heap for downloaded blocks
 */
public record TierPolicy(
        Predicate<String> logs,
        int segmentBytes,
        long localBytes,
        Duration localAge,
        Duration deleteDelay,
        long cacheBytes) {}
