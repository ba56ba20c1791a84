package io.rotamq.core.session.lifecycle;

import io.rotamq.core.port.DropReason;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One session's drops, as a list with a node per reason: most sessions have none, or one. */
final class DropCount {
    private final DropReason reason;
    private final @Nullable DropCount next;
    private long count = 1;

    private DropCount(DropReason reason, @Nullable DropCount next) {
        this.reason = reason;
        this.next = next;
    }

    /** Counts a drop, and returns the head of the list. */
    static DropCount add(@Nullable DropCount head, DropReason reason) {
        if (head != null) {
            for (DropCount each = head; each != null; each = each.next) {
                if (each.reason == reason) {
                    each.count++;
                    return head;
                }
            }
        }
        return new DropCount(reason, head);
    }

    static Map<String, Long> byLabel(@Nullable DropCount head) {
        Map<String, Long> counts = new TreeMap<>();
        for (DropCount each = head; each != null; each = each.next) {
            counts.put(each.reason.label(), each.count);
        }
        return counts;
    }
}
