package io.rotamq.bench.table;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.tools.bench.load.RunListener;
import java.io.IOException;

/**
 * The heap that 100,000 offline sessions in their grace need, of 512 MiB. Each device has ten
 * messages queued, and one back end all of them. The broker is then killed, and must deliver them.
 */
final class OfflineGraceTable implements Table {
    private static final int MESSAGES_EACH = 10;
    private static final int DEVICES_CHECKED = 100;

    @Override
    public void measure(Harness harness) throws IOException {
        int sessions = harness.scaled(100_000);
        int messages = sessions * MESSAGES_EACH;
        // The default allowance, a fifth of the heap, admits some 45,000 sessions.
        Node node =
                harness.build()
                        .withHeap("512m")
                        .node("session.memory=256MiB", "session.offline-grace=1d");
        Probe.createSessions(node.address(), sessions, i -> "device" + i, i -> "t/" + i);
        Probe.createSessions(node.address(), 1, _ -> "back-end", _ -> "t/#");
        double empty = heap(node);
        String fill =
                "share --publishers %d --topics %d --messages %d"
                        .formatted(MESSAGES_EACH, sessions, messages);
        harness.progress(fill);
        harness.verify(node, fill, harness.run(node, fill, new RunListener() {}));
        double filled = heap(node);
        node.kill();
        node.start();
        double restarted = heap(node);
        harness.progress("draining");
        Probe.inParallel(
                DEVICES_CHECKED,
                i ->
                        Probe.drain(
                                node.address(),
                                "device" + i * (sessions / DEVICES_CHECKED),
                                MESSAGES_EACH));
        Probe.drain(node.address(), "back-end", messages);
        harness.header(
                "Offline sessions",
                "Queued",
                "Heap when empty, MiB",
                "Filled, MiB",
                "After a SIGKILL, MiB");
        harness.row(sessions, 2 * messages, empty, filled, restarted);
    }

    private static double heap(Node node) throws IOException {
        return node.jvm().liveBytes() / (double) (1 << 20);
    }
}
