package io.rotamq.core;

import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import java.util.Arrays;
import java.util.function.ObjLongConsumer;

/** The figures that a node publishes under {@code $SYS}, by topic suffix. */
final class SysStatistics {
    private SysStatistics() {}

    static void report(Node node, ObjLongConsumer<String> sink) {
        sink.accept(
                "clients/connected",
                node.total(Counter.CONNECTIONS_OPENED) - node.total(Counter.CONNECTIONS_CLOSED));
        sink.accept("sessions/count", node.sessions());
        sink.accept("groups/count", node.groups());
        sink.accept("retained/count", node.retained());
        sink.accept("messages/received", node.total(Counter.PUBLISHES_RECEIVED));
        sink.accept("messages/sent", node.total(Counter.PUBLISHES_SENT));
        sink.accept(
                "messages/dropped",
                Arrays.stream(DropReason.values()).mapToLong(node::dropped).sum());
        sink.accept("bytes/waiting", node.memoryUsed());
    }
}
