package io.rotamq.cluster;

import com.sun.management.OperatingSystemMXBean;
import io.rotamq.cluster.wire.BadFrameException;
import io.rotamq.cluster.wire.FrameDecoder;
import io.rotamq.cluster.wire.FrameEncoder;
import io.rotamq.cluster.wire.StringCache;
import io.rotamq.cluster.wire.WireReader;
import io.rotamq.cluster.wire.WireWriter;
import io.rotamq.core.cluster.Frames;
import io.rotamq.core.cluster.RecordingListener;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * What a frame costs over loopback, both ends in this process: run it by hand. Prints frames per
 * second and seconds of processor time per million frames, for the sender, the codec and the
 * receiver together.
 */
final class LinkFigures {
    private static final OperatingSystemMXBean SYSTEM =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

    private LinkFigures() {}

    public static void main(String[] args) throws IOException {
        int count = args.length > 0 ? Integer.parseInt(args[0]) : 2_000_000;
        for (int round = 0; round < 3; round++) {
            codec(count, Frames.directed(1 << 20, 64), "directed, 64 B of payload");
            link(count, Frames.directed(1 << 20, 64), "directed, 64 B of payload");
            link(count, Frames.directed(1 << 20, 256), "directed, 256 B of payload");
            link(count, new Frame.Answer(1 << 20, Frame.Verdict.ACCEPTED, 50), "answers");
        }
    }

    private static void codec(int count, Frame frame, String name) {
        WireWriter out = new WireWriter(1 << 17);
        StringCache vocabulary = new StringCache();
        long cpu = SYSTEM.getProcessCpuTime();
        long begin = System.nanoTime();
        long check = 0;
        for (int done = 0; done < count; ) {
            while (out.size() < 64 << 10) {
                FrameEncoder.write(frame, out);
                done++;
            }
            check += decode(out.take(), vocabulary);
        }
        report("codec alone, " + name + (check == 0 ? "!" : ""), count, begin, cpu);
    }

    private static long decode(byte[] batch, StringCache vocabulary) {
        long check = 0;
        try {
            WireReader in = new WireReader(batch, vocabulary);
            while (in.hasNext()) {
                check += FrameDecoder.read(in.next(), in) instanceof Frame.Directed d ? d.id() : 1;
            }
        } catch (BadFrameException e) {
            throw new IllegalStateException(e);
        }
        return check;
    }

    private static void link(int count, Frame frame, String name) throws IOException {
        try (Nodes nodes = new Nodes(4 << 20, 1)) {
            GrpcLink a = nodes.open("a", 1);
            GrpcLink b = nodes.open("b", 1);
            AtomicLong received = new AtomicLong();
            RecordingListener ear = new RecordingListener();
            a.listen(ear);
            b.listen(new Counting(received));
            a.connect("b", 1, "127.0.0.1:" + b.port());
            b.connect("a", 1, "127.0.0.1:" + a.port());
            while (ear.news().isEmpty()) {
                LockSupport.parkNanos(1_000_000);
            }
            long cpu = SYSTEM.getProcessCpuTime();
            long begin = System.nanoTime();
            for (int i = 0; i < count; ) {
                if (a.send("b", frame) == Link.Sent.QUEUED) {
                    i++;
                } else {
                    LockSupport.parkNanos(200_000);
                }
            }
            while (received.get() < count) {
                LockSupport.parkNanos(200_000);
            }
            report("link, " + name, count, begin, cpu);
            PeerStatus.Traffic sent = nodes.status("a", "b").sent();
            System.out.printf(
                    Locale.ROOT,
                    "    %d frames and %d bytes a batch, %d bytes a frame%n",
                    sent.frames() / sent.batches(),
                    sent.bytes() / sent.batches(),
                    sent.bytes() / sent.frames());
        }
    }

    private static void report(String name, int count, long begin, long cpu) {
        double seconds = (System.nanoTime() - begin) / 1e9;
        double busy = (SYSTEM.getProcessCpuTime() - cpu) / 1e9;
        System.out.printf(
                Locale.ROOT,
                "%-40s %,12.0f frames/s %8.3f s of processor per million%n",
                name,
                count / seconds,
                busy * 1e6 / count);
    }

    private record Counting(AtomicLong received) implements Link.Listener {
        @Override
        public void received(String node, Frame frame) {
            received.lazySet(received.get() + 1); // one thread
        }

        @Override
        public void up(String node, long incarnation) {}

        @Override
        public void down(String node, String reason) {}
    }
}
