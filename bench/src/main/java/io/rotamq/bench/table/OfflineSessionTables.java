package io.rotamq.bench.table;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import java.io.IOException;

/** 100,000 offline devices with ten messages queued each, which must survive a SIGKILL. */
final class OfflineSessionTables {
    private static final int SESSIONS = 100_000;
    private static final int MESSAGES_EACH = 10;
    private static final int DEVICES_CHECKED = 100;

    private OfflineSessionTables() {}

    /** The time of the restart, and the heap per session and per message. */
    static void recovery(Harness harness) throws IOException {
        int sessions = harness.scaled(SESSIONS);
        int messages = sessions * MESSAGES_EACH;
        Node node = harness.build().withHeap("3g").node();
        long empty = node.jvm().liveBytes();
        Probe.createSessions(node.address(), sessions, i -> "device" + i, i -> "t/" + i);
        long withSessions = node.jvm().liveBytes();
        harness.fill(node, sessions, messages);
        long withMessages = node.jvm().liveBytes();
        double seconds = node.restart();
        drainSomeDevices(node, sessions);
        harness.header(
                "Sessions", "Messages", "Restart, s", "Bytes per session", "Bytes per message");
        harness.row(
                sessions,
                messages,
                seconds,
                (withSessions - empty) / sessions,
                (withMessages - withSessions) / messages);
    }

    /** The heap that they need, of 512 MiB, when a back end gets all messages too. */
    static void heap(Harness harness) throws IOException {
        int sessions = harness.scaled(SESSIONS);
        int messages = sessions * MESSAGES_EACH;
        // The default allowance, a fifth of the heap, admits some 45,000 sessions.
        Node node = harness.build().withHeap("512m").node("session.memory=256MiB");
        Probe.createSessions(node.address(), sessions, i -> "device" + i, i -> "t/" + i);
        Probe.createSessions(node.address(), 1, _ -> "back-end", _ -> "t/#");
        double empty = node.jvm().liveMebibytes();
        harness.fill(node, sessions, messages);
        double filled = node.jvm().liveMebibytes();
        node.restart();
        double restarted = node.jvm().liveMebibytes();
        harness.progress("draining");
        drainSomeDevices(node, sessions);
        Probe.drain(node.address(), "back-end", messages);
        harness.header(
                "Offline sessions",
                "Queued",
                "Heap when empty, MiB",
                "Filled, MiB",
                "After a SIGKILL, MiB");
        harness.row(sessions, 2 * messages, empty, filled, restarted);
    }

    private static void drainSomeDevices(Node node, int sessions) {
        int step = sessions / DEVICES_CHECKED;
        Probe.inParallel(
                DEVICES_CHECKED,
                i -> Probe.drain(node.address(), "device" + i * step, MESSAGES_EACH));
    }
}
