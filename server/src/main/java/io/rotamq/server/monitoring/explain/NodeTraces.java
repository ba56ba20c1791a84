package io.rotamq.server.monitoring.explain;

import io.rotamq.core.admin.trace.Trace;
import io.rotamq.core.admin.trace.Tracer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Answers the trace queries for this node. */
final class NodeTraces {
    /**
     * A trace on one node.
     *
     * @param end null while it runs
     */
    record Status(Trace.Spec spec, int recorded, Trace.@Nullable End end) {}

    /** Has no trace if the node does not know the one in question. */
    record Reply(List<Status> traces, List<ObjectNode> events) {
        static final Reply NONE = new Reply(List.of(), List.of());
    }

    /** Asks each node for the events from its own position. */
    record Read(String id, Map<String, Integer> positions, int limit) {}

    record ReturnsQuery(String id, List<Trace.GroupMessage> messages) {}

    record Returns(List<Trace.Return> returns) {}

    private final Tracer tracer;
    private final String node;

    NodeTraces(Tracer tracer, String node) {
        this.tracer = tracer;
        this.node = node;
    }

    Reply start(Trace.Spec spec) {
        return tracer.start(spec) ? apply(spec.id(), _ -> {}) : Reply.NONE;
    }

    Reply stop(String id) {
        return apply(id, tracer::stop);
    }

    Reply delete(String id) {
        return apply(id, tracer::delete);
    }

    Reply list() {
        return new Reply(tracer.all().stream().map(NodeTraces::status).toList(), List.of());
    }

    Reply read(Read query) {
        Trace trace = tracer.find(query.id());
        if (trace == null) {
            return Reply.NONE;
        }
        int from = query.positions().getOrDefault(node, 0);
        Trace.Page page = trace.read(from, query.limit());
        return new Reply(
                List.of(new Status(trace.spec(), page.recorded(), page.end())),
                IntStream.range(0, page.events().size())
                        .mapToObj(i -> EventView.json(page.events().get(i), node, from + i))
                        .toList());
    }

    Returns returns(ReturnsQuery query) {
        Trace trace = tracer.find(query.id());
        return new Returns(trace == null ? List.of() : trace.returnsOf(query.messages()));
    }

    private Reply apply(String id, Consumer<Trace> action) {
        Trace trace = tracer.find(id);
        if (trace == null) {
            return Reply.NONE;
        }
        action.accept(trace);
        return new Reply(List.of(status(trace)), List.of());
    }

    private static Status status(Trace trace) {
        Trace.Page page = trace.read(0, 0);
        return new Status(trace.spec(), page.recorded(), page.end());
    }
}
