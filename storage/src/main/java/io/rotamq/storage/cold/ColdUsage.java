package io.rotamq.storage.cold;

import io.rotamq.core.port.Store;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** What a log has in the cold tier. A segment counts in full until its last record is trimmed. */
public record ColdUsage(long segments, long records, long bytes) {
    /** Nothing offloaded. */
    public static final ColdUsage NONE = new ColdUsage(0, 0, 0);

    /**
     * Reads the usage of each log from a store's manifest, without the object store.
     *
     * @param meta shows a visitor all entries of the kind {@code META}
     */
    public static Map<String, ColdUsage> byLog(Consumer<Store.Visitor> meta) {
        Map<String, ColdUsage> usage = new TreeMap<>();
        meta.accept((key, value) -> {
            if (Manifest.isSegment(key)) {
                Segment segment = Segment.decode(value);
                usage.merge(segment.log(), of(segment), ColdUsage::plus);
            }
        });
        return usage;
    }

    static ColdUsage of(Segment segment) {
        return new ColdUsage(1, segment.end() - segment.first(), segment.bytes());
    }

    public ColdUsage plus(ColdUsage other) {
        return new ColdUsage(
                segments + other.segments, records + other.records, bytes + other.bytes);
    }
}
