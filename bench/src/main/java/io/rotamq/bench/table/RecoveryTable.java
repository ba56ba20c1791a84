package io.rotamq.bench.table;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.launcher.Wait;
import io.rotamq.tools.bench.load.RunListener;
import java.io.IOException;

/** The restart after SIGKILL with many offline sessions and queued messages. */
final class RecoveryTable implements Table {
    private static final int MESSAGES_EACH = 10;

    @Override
    public void measure(Harness harness) throws IOException {
        int sessions = harness.scaled(100_000);
        int messages = sessions * MESSAGES_EACH;
        Node node = harness.build().withHeap("3g").node();
        long empty = node.jvm().liveBytes();
        Probe.createSessions(node.address(), sessions, i -> "device" + i, i -> "t/" + i);
        long withSessions = node.jvm().liveBytes();
        String fill =
                "share --publishers "
                        + MESSAGES_EACH
                        + " --topics "
                        + sessions
                        + " --messages "
                        + messages;
        harness.progress(fill);
        harness.verify(node, fill, harness.run(node, fill, new RunListener() {}));
        long withMessages = node.jvm().liveBytes();
        node.kill();
        long start = System.nanoTime();
        node.start();
        double seconds = Wait.secondsSince(start);
        Probe.inParallel(
                100,
                i -> Probe.drain(node.address(), "device" + i * (sessions / 100), MESSAGES_EACH));
        harness.header(
                "Sessions", "Messages", "Restart, s", "Bytes per session", "Bytes per message");
        harness.row(
                sessions,
                messages,
                seconds,
                (withSessions - empty) / sessions,
                (withMessages - withSessions) / messages);
    }
}
