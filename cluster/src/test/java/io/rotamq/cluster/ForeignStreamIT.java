package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.rotamq.cluster.wire.FrameEncoder;
import io.rotamq.cluster.wire.FrameType;
import io.rotamq.cluster.wire.Heartbeat;
import io.rotamq.cluster.wire.Hello;
import io.rotamq.cluster.wire.WireReader;
import io.rotamq.cluster.wire.WireWriter;
import io.rotamq.core.cluster.Frames;
import io.rotamq.core.cluster.RecordingListener;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.formats.limit.UnknownPeers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Streams that no node of this release would make. */
class ForeignStreamIT {
    private final Nodes nodes = new Nodes(1 << 20, 1);
    private final RecordingListener ear = new RecordingListener();
    private final GrpcLink node = nodes.open("b", 7);
    private LinkTransport transport;
    private ManagedChannel channel;

    @BeforeEach
    void connect() throws IOException {
        node.listen(ear);
        // Nobody is there: this node's own stream does not matter here.
        node.connect("a", 1, "127.0.0.1:1");
        transport = new LinkTransport(nodes.settings("test", "a", 1, null));
        channel = transport.connect("127.0.0.1", node.port(), transport.loop("b"));
    }

    @AfterEach
    void close() throws IOException {
        channel.shutdownNow();
        nodes.close();
        transport.stop();
    }

    /** A stream whose every message is written by hand. */
    private final class RawStream extends ClientCall.Listener<byte[]> {
        private final BlockingQueue<byte[]> answers = new LinkedBlockingQueue<>();
        private final CompletableFuture<Status> end = new CompletableFuture<>();
        private final ClientCall<byte[], byte[]> call =
                channel.newCall(StreamMethod.DESCRIPTOR, CallOptions.DEFAULT);

        RawStream() {
            call.start(this, new Metadata());
            call.request(1000);
        }

        RawStream send(byte[] message) {
            call.sendMessage(message);
            return this;
        }

        RawStream greet() throws Exception {
            send(new Hello(2, 2, "test", "a", 1, "b", 7).encode());
            Hello hello = Hello.decode(answer());
            assertThat(hello).isEqualTo(new Hello(2, 2, "test", "b", 7, "a", 1));
            return this;
        }

        byte[] answer() throws InterruptedException {
            byte[] answer = answers.poll(10, TimeUnit.SECONDS);
            assertThat(answer).isNotNull();
            return answer;
        }

        Status end() {
            return end.orTimeout(10, TimeUnit.SECONDS).join();
        }

        @Override
        public void onMessage(byte[] message) {
            answers.add(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            end.complete(status);
        }
    }

    @Test
    void skipsAndCountsFramesThatANewerNodeSends() throws Exception {
        WireWriter out = new WireWriter(64);
        out.begin(250).text("from the future").finish();
        FrameEncoder.write(Frames.numbered("known"), out);
        out.begin(99).finish();
        RawStream stream = new RawStream().greet().send(out.take());
        await().until(() -> ear.hasText("known"));
        assertThat(ear.frames()).hasSize(1);
        assertThat(nodes.status("b", "a").events().unknown()).isEqualTo(2);
        assertThat(stream.end.isDone()).isFalse();
    }

    @Test
    void endsAStreamThatCannotBeReadAndDeliversNothingOfThatBatch() throws Exception {
        WireWriter out = new WireWriter(64);
        FrameEncoder.write(Frames.numbered("before"), out);
        out.begin(FrameType.KEY_RELEASED).finish();
        RawStream stream = new RawStream().greet().send(out.take());
        assertThat(stream.end().getDescription()).contains("malformed frame");
        assertThat(ear.frames()).isEmpty();
        await().until(() -> !nodes.status("b", "a").receiving());
        assertThat(nodes.status("b", "a").events().bad()).isEqualTo(1);
    }

    @Test
    void sendsAwayWhoDoesNotGreet() {
        byte[] frame = frame(Frames.numbered("1"));
        assertThat(new RawStream().send(frame).end().getCode()).isEqualTo(Status.Code.ABORTED);
        assertThat(new RawStream().send(new byte[0]).end().getCode())
                .isEqualTo(Status.Code.ABORTED);
        assertThat(new RawStream().send(new byte[100_000]).end().getCode())
                .isEqualTo(Status.Code.ABORTED);
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            byte[] noise = new byte[random.nextInt(200)];
            random.nextBytes(noise);
            assertThat(new RawStream().send(noise).end().getCode()).isEqualTo(Status.Code.ABORTED);
        }
        assertThat(node.refused()).isEqualTo(203);
    }

    @Test
    void cutsOffWhoSendsMegabytesBeforeItsGreeting() {
        Status end = new RawStream().send(new byte[20 << 20]).end();

        assertThat(end.getCode()).isIn(Status.Code.UNAVAILABLE, Status.Code.UNKNOWN);
        assertThat(node.refused()).as("messages that were read whole").isZero();
    }

    @Test
    void idleConnectionsDisplaceEachOtherAndNoPeer() throws Exception {
        List<Socket> strangers = new ArrayList<>();
        try {
            new RawStream().greet();
            for (int i = 0; i < 3 * UnknownPeers.DESCRIPTORS; i++) {
                Socket stranger = new Socket(InetAddress.getLoopbackAddress(), node.port());
                strangers.add(stranger);
                stranger.setSoTimeout(10_000);
                stranger.getInputStream().read(); // accepted
            }
            for (Socket stranger : strangers.subList(0, UnknownPeers.DESCRIPTORS)) {
                stranger.getInputStream().readAllBytes();
            }
            assertThat(channel.getState(false)).isEqualTo(ConnectivityState.READY);

            channel.shutdownNow();
            channel = transport.connect("127.0.0.1", node.port(), transport.loop("b"));
            new RawStream().greet().send(frame(Frames.numbered("1")));
            await().until(() -> ear.hasText("1"));
        } finally {
            for (Socket stranger : strangers) {
                stranger.close();
            }
        }
    }

    @Test
    void sendsAwayWhoSpeaksNoCommonVersion() {
        byte[] hello = new Hello(3, 4, "test", "a", 1, "b", 7).encode();
        assertThat(new RawStream().send(hello).end().getDescription()).contains("versions 3 to 4");
    }

    @Test
    void sendsAwayWhoIsOfAnotherClusterOrLooksForAnotherNode() {
        byte[] foreign = new Hello(2, 2, "other", "a", 1, "b", 7).encode();
        assertThat(new RawStream().send(foreign).end().getDescription()).contains("cluster other");
        byte[] lost = new Hello(2, 2, "test", "a", 1, "c", 7).encode();
        assertThat(new RawStream().send(lost).end().getDescription()).contains("node c");
    }

    @Test
    void replacesAStreamByTheNextOneOfThatPeer() throws Exception {
        RawStream first = new RawStream().greet();
        first.send(frame(Frames.numbered("1")));
        await().until(() -> ear.hasText("1"));
        RawStream second = new RawStream().greet();
        assertThat(first.end().getDescription()).contains("a newer stream");
        second.send(frame(Frames.numbered("2")));
        await().until(() -> ear.hasText("2"));
        assertThat(nodes.status("b", "a").receiving()).isTrue();
    }

    @Test
    void endsAStreamThatIsSilent() throws Exception {
        long before = System.nanoTime();
        RawStream stream = new RawStream().greet();
        assertThat(stream.end().getDescription()).contains("silent");
        assertThat(Duration.ofNanos(System.nanoTime() - before))
                .isBetween(Duration.ofMillis(900), Duration.ofSeconds(20));
    }

    @Test
    void answersEachBeatAndBeatsByItself() throws Exception {
        RawStream stream = new RawStream().greet();
        stream.send(new Heartbeat(12345, 0).encode());
        long echo = 0;
        for (int i = 0; i < 3 && echo == 0; i++) {
            WireReader in = new WireReader(stream.answer());
            assertThat(in.next()).isEqualTo(FrameType.HEARTBEAT);
            echo = Heartbeat.read(in).echo();
        }
        assertThat(echo).isEqualTo(12345);
        WireReader in = new WireReader(stream.answer());
        assertThat(in.next()).isEqualTo(FrameType.HEARTBEAT);
        assertThat(Heartbeat.read(in)).isEqualTo(new Heartbeat(0, 0));
    }

    private static byte[] frame(Frame frame) {
        WireWriter out = new WireWriter(64);
        FrameEncoder.write(frame, out);
        return out.take();
    }
}
