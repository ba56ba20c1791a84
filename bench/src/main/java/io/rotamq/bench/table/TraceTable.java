package io.rotamq.bench.table;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.tools.bench.load.Phase;
import io.rotamq.tools.bench.load.RunListener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/**
 * The cost of tracing one subscriber in 1,000. Runs with and without a trace alternate on one
 * broker.
 */
final class TraceTable implements Table {
    @Override
    public void measure(Harness harness) throws IOException {
        Node node = harness.rotamq();
        harness.header(
                "Load", "Trace", "Deliveries/s", "CPU µs", "Bytes", "CPU change %", "Events");
        for (String scenario : List.of("share", "fanout")) {
            if (harness.wants(scenario)) {
                compare(harness, node, scenario);
            }
        }
    }

    private static void compare(Harness harness, Node node, String scenario) throws IOException {
        String load = scenario + " --qos 1 --subscribers 1000";
        harness.warmUp(node, load);
        TracedRun traced = new TracedRun(node);
        var _ = traced.sample(harness, load); // compiles the hooks' other branches
        List<Sample> off = new ArrayList<>();
        List<Sample> on = new ArrayList<>();
        for (int run = 0; run < harness.runs(); run++) {
            off.add(harness.sample(node, load));
            on.add(traced.sample(harness, load));
        }
        double cpuOff = Sample.median(off, Sample::cpu);
        double cpuOn = Sample.median(on, Sample::cpu);
        harness.row(
                scenario,
                "off",
                Sample.median(off, Sample::rate),
                cpuOff,
                Sample.median(off, Sample::allocated),
                "",
                "");
        harness.row(
                scenario,
                "one client",
                Sample.median(on, Sample::rate),
                cpuOn,
                Sample.median(on, Sample::allocated),
                String.format(Locale.ROOT, "%+.1f", Sample.cpuChange(off, on)),
                traced.events);
    }

    /** Traces a subscriber while a run is measured. Reading the events is not part of the cost. */
    private static final class TracedRun implements RunListener {
        private final Node node;
        private String path = "";
        private int events;

        TracedRun(Node node) {
            this.node = node;
        }

        Sample sample(Harness harness, String load) throws IOException {
            Sample sample = harness.sample(node, load, this);
            JsonNode trace = node.request("DELETE", path, null);
            events = trace.path("recorded").asInt();
            if (events == 0 || !trace.path("ended-by").asString().equals("stopped")) {
                throw new IOException("the trace did not cover the run: " + trace);
            }
            return sample;
        }

        @Override
        public void entering(Phase phase) throws IOException {
            if (phase == Phase.MEASURING) {
                start();
            }
        }

        private void start() throws IOException {
            JsonNode client =
                    node.request("GET", "/api/v1/clients?state=connected&limit=20", null)
                            .path("items")
                            .valueStream()
                            .filter(each -> each.path("subscriptions").asInt() > 0)
                            .findFirst()
                            .orElseThrow()
                            .path("client-id");
            String body = "{\"client\":" + client + ",\"seconds\":3600,\"max-events\":50000}";
            path =
                    "/api/v1/traces/"
                            + node.request("POST", "/api/v1/traces", body).path("id").asString();
        }
    }
}
