package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.tools.bench.load.Phase;
import io.rotamq.tools.bench.load.ProcessUsage;
import io.rotamq.tools.bench.load.RunListener;
import io.rotamq.tools.bench.report.MessageResult;
import java.io.IOException;
import java.util.List;

/**
 * Fills a key_shared stream under a small heap, restarts the broker after SIGKILL, and drains it.
 */
public final class BacklogTable implements Table {
    @Override
    public void measure(Harness harness) throws IOException {
        harness.header("Messages", "Filled/s", "Restart, s", "Drained/s", "Peak resident, MiB");
        for (int messages : List.of(harness.scaled(1_000_000), harness.scaled(10_000_000))) {
            Node node = harness.build().withHeap("256m").node();
            String load =
                    StreamSetup.declare(node, "t", StreamSetup.PARTITIONS, "key_shared")
                            + " --backlog --messages "
                            + messages;
            Restart restart = new Restart(harness, node);
            MessageResult result = (MessageResult) harness.run(node, load, restart);
            harness.row(
                    messages,
                    result.throughput().publishedPerSecond(),
                    restart.seconds,
                    result.throughput().deliveredPerSecond(),
                    restart.peakKibibytes >> 10);
            node.wipe();
        }
    }

    private static final class Restart implements RunListener {
        private final Harness harness;
        private final Node node;
        private double seconds;
        private long peakKibibytes;

        Restart(Harness harness, Node node) {
            this.harness = harness;
            this.node = node;
        }

        @Override
        public void entering(Phase phase) throws IOException {
            peakKibibytes =
                    Math.max(
                            peakKibibytes,
                            ProcessUsage.procField(node.process().pid(), "status", "VmHWM"));
            if (phase == Phase.RESUMING) {
                seconds = node.restart();
            }
        }

        @Override
        public void progress(String line) {
            harness.progress(line);
        }
    }
}
