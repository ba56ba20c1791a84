package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.channel.Channel;
import io.rotamq.cluster.PeerStatus.Breaker;
import io.rotamq.core.cluster.Frames;
import io.rotamq.core.cluster.RecordingListener;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.link.Link.Sent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the link promises beyond its port. */
class GrpcLinkIT {
    private static final long QUEUE = 1 << 20;

    private final Nodes nodes = new Nodes(QUEUE, 1);
    private final RecordingListener atA = new RecordingListener();
    private final RecordingListener atB = new RecordingListener();
    private GrpcLink a = nodes.open("a", 1);
    private GrpcLink b = nodes.open("b", 7);

    @AfterEach
    void closeThem() throws IOException {
        nodes.close();
    }

    @Test
    void runsOnTheNettyThatTheBrokerHas() {
        assertThat(Channel.class.getPackage().getImplementationVersion()).startsWith("4.2.");
        assertThat(io.grpc.netty.NettyServerBuilder.class.getClassLoader())
                .isSameAs(Channel.class.getClassLoader());
        meet();
    }

    @Test
    void keepsTheOrderOfEachThreadWithoutHoldingMoreThanItsBound() throws Exception {
        int threads = 4;
        int each = 50_000;
        long all = (long) threads * each;
        AtomicInteger received = new AtomicInteger();
        AtomicInteger outOfOrder = new AtomicInteger();
        long[] last = new long[threads];
        a.listen(atA);
        b.listen(
                new Link.Listener() {
                    @Override
                    public void received(String node, Frame frame) {
                        long id = ((Frame.Directed) frame).id();
                        int thread = (int) (id % threads);
                        if (id / threads != ++last[thread]) {
                            outOfOrder.incrementAndGet();
                        }
                        if (received.incrementAndGet() % 500 == 0) {
                            LockSupport.parkNanos(1_000_000); // slower than who sends
                        }
                    }

                    @Override
                    public void up(String node, long incarnation) {}

                    @Override
                    public void down(String node, String reason) {}
                });
        connect();
        eventually(() -> atA.news().contains("b up 7"));
        AtomicLong full = new AtomicLong();
        List<Thread> senders = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            int thread = i;
            senders.add(Thread.ofPlatform().start(() -> send(thread, threads, each, full)));
        }
        long most = 0;
        while (received.get() < all) {
            most = Math.max(most, nodes.status("a", "b").queuedBytes());
            LockSupport.parkNanos(200_000);
        }
        for (Thread sender : senders) {
            sender.join();
        }
        assertThat(outOfOrder.get()).isZero();
        assertThat(most).isPositive();
        // Those who are refused have added their frame for a moment.
        assertThat(most).isLessThan(QUEUE + threads * 1000L);
        PeerStatus status = nodes.status("a", "b");
        assertThat(status.sent().frames()).isEqualTo(all);
        assertThat(status.sent().batches()).isLessThan(all / 20);
        assertThat(status.events().full()).isEqualTo(full.get()).isPositive();
        assertThat(nodes.status("b", "a").received().frames()).isEqualTo(all);
        assertThat(atA.news()).containsExactly("b up 7");
    }

    private void send(int thread, int threads, int each, AtomicLong full) {
        for (long i = 1; i <= each; i++) {
            Frame frame = Frames.directed(i * threads + thread, 64);
            while (a.send("b", frame) == Sent.FULL) {
                full.incrementAndGet();
                LockSupport.parkNanos(100_000);
            }
        }
    }

    @Test
    void carriesAFrameThatIsLargerThanItsBound() {
        meet();
        assertThat(a.send("b", Frames.directed(1, 5 << 20))).isEqualTo(Sent.QUEUED);
        eventually(() -> atB.frames().size() == 1);
        Frame.Directed got = (Frame.Directed) atB.frames().getFirst();
        assertThat(got.message().publish().payload()).hasSize(5 << 20);
    }

    @Test
    void noticesASilentPeerInTimeAndThatItSpeaksAgain() {
        meet();
        long before = System.nanoTime();
        silence(true);
        eventually(() -> atA.news().contains("b down") && atB.news().contains("a down"));
        Duration taken = Duration.ofNanos(System.nanoTime() - before);
        assertThat(taken).isBetween(Duration.ofMillis(700), Duration.ofSeconds(20));
        silence(false);
        eventually(() -> atA.count("b up 7") == 2 && atB.count("a up 1") == 2);
    }

    @Test
    void byDefaultOutlastsAStallAndReportsItAsCongestion() {
        reopen(LinkTiming.DEFAULT, LinkTiming.DEFAULT);
        silence(true);
        send("held");
        eventually(() -> a.silence("b") > 1_500);
        long sinceCongested = a.sinceCongested("b");
        silence(false);

        eventually(() -> atB.hasText("held"));
        assertThat(sinceCongested).isZero();
        assertThat(atA.news()).containsExactly("b up 7");
        assertThat(atB.news()).containsExactly("a up 1");
    }

    @Test
    void aLongLimitKeepsTheHeartbeatsThatAPeerWithAShortOneNeeds() {
        reopen(
                LinkTiming.DEFAULT.withSilence(Duration.ofSeconds(10)),
                LinkTiming.DEFAULT.withSilence(Duration.ofSeconds(1)));
        await().during(Duration.ofMillis(1500))
                .atMost(Duration.ofSeconds(4))
                .until(() -> atA.news().size() == 1 && atB.news().size() == 1);

        silence(true);
        eventually(() -> atB.news().contains("a down"));
        silence(false);

        eventually(() -> atA.count("b up 7") == 2 && atB.count("a up 1") == 2);
    }

    private void reopen(LinkTiming ofA, LinkTiming ofB) {
        a.close();
        b.close();
        a = nodes.open("a", 1, ofA);
        b = nodes.open("b", 7, ofB);
        meet();
    }

    /** As when a process is stopped: its connections stay, and it says nothing. */
    private void silence(boolean silent) {
        nodes.between("a", "b").holdThere(silent);
        nodes.between("a", "b").holdBack(silent);
        nodes.between("b", "a").holdThere(silent);
        nodes.between("b", "a").holdBack(silent);
    }

    @Test
    void deliversNothingThatLayInTheNetworkWhileItWasSilent() {
        meet();
        nodes.between("a", "b").holdThere(true);
        send("held");
        eventually(() -> atA.news().contains("b down"));
        nodes.between("a", "b").holdThere(false);
        eventually(() -> atA.count("b up 7") == 2);
        send("fresh");
        eventually(() -> atB.hasText("fresh"));
        assertThat(atB.hasText("held")).isFalse();
    }

    @Test
    void staysUpWhileNothingIsSent() {
        meet();
        await().during(Duration.ofMillis(2500))
                .atMost(Duration.ofSeconds(4))
                .until(() -> atA.news().size() == 1 && atB.news().size() == 1);
        assertThat(nodes.status("a", "b").roundTripNanos()).isPositive();
    }

    @Test
    void opensItsBreakerAfterFailuresAndClosesItWithOneProbe() {
        meet();
        b.close();
        eventually(() -> nodes.status("a", "b").breaker() == Breaker.OPEN);
        assertThat(a.send("b", Frames.numbered("1"))).isEqualTo(Sent.DOWN);
        PeerStatus open = nodes.status("a", "b");
        assertThat(open.sending()).isFalse();
        assertThat(open.lastFailure()).isNotNull();
        // While it is open there is one probe in 300 ms at most.
        long failures = open.events().failures();
        await().during(Duration.ofMillis(900))
                .atMost(Duration.ofSeconds(3))
                .until(() -> nodes.status("a", "b").events().failures() <= failures + 5);
        b = nodes.open("b", 7);
        b.listen(atB);
        b.connect("a", 1, nodes.address("b", "a"));
        eventually(() -> nodes.status("a", "b").breaker() == Breaker.CLOSED);
        eventually(() -> atA.count("b up 7") == 2);
    }

    @Test
    void refusesANodeOfAnotherCluster() {
        GrpcLink foreign = nodes.open("c", nodes.settings("other", "c", 3, null));
        foreign.listen(new RecordingListener());
        a.listen(atA);
        a.connect("c", 3, nodes.address("a", "c"));
        foreign.connect("a", 1, nodes.address("c", "a"));
        eventually(() -> a.refused() > 0 && foreign.refused() > 0);
        eventually(() -> failure("a", "c").contains("cluster"));
        assertThat(atA.news()).isEmpty();
    }

    @Test
    void refusesAnotherProcessThanTheOneThatIsKnown() {
        a.listen(atA);
        b.listen(atB);
        a.connect("b", 6, nodes.address("a", "b"));
        eventually(() -> failure("a", "b").contains("process 6"));
        assertThat(atA.news()).isEmpty();
        assertThat(b.refused()).isPositive();
        b.connect("a", 1, nodes.address("b", "a"));
        eventually(() -> failure("b", "a").contains("not its registered process"));
        assertThat(atB.news()).isEmpty();
    }

    private String failure(String node, String peer) {
        return String.valueOf(nodes.status(node, peer).lastFailure());
    }

    @Test
    void sendsWhatWaitsBeforeItCloses() {
        meet();
        for (int i = 0; i < 3000; i++) {
            send("" + i);
        }
        a.close();
        eventually(() -> atB.frames().size() == 3000);
        assertThat(a.send("b", Frames.numbered("late"))).isEqualTo(Sent.DOWN);
        a.close();
    }

    /** One that waits to be accepted and is gone by then must not count as a stream. */
    @Test
    void forgetsAStreamThatEndedWhileItWaited() {
        a.listen(atA);
        b.listen(atB);
        a.connect("b", 7, nodes.address("a", "b"));
        assertThat(nodes.status("a", "b").sending()).isFalse();
        await().pollDelay(Duration.ofMillis(200)).until(() -> true);
        a.disconnect("b");
        await().pollDelay(Duration.ofMillis(200)).until(() -> true);
        b.connect("a", 1, nodes.address("b", "a"));
        await().during(Duration.ofMillis(100)).until(() -> !nodes.status("b", "a").receiving());
        a.connect("b", 7, nodes.address("a", "b"));
        eventually(() -> atA.news().contains("b up 7") && atB.news().contains("a up 1"));
        assertThat(nodes.status("b", "a").receiving()).isTrue();
    }

    @Test
    void goesOnAfterItsListenerFailed() {
        atB.answer(frame -> {
            if (Frames.text(frame).equals("bad")) {
                throw new IllegalStateException("a fault of the listener");
            }
        });
        meet();
        send("bad");
        send("good");
        eventually(() -> atB.hasText("good"));
        assertThat(atA.news()).containsExactly("b up 7");
    }

    @Test
    void saysWhenItsPortIsTaken() {
        LinkSettings settings =
                new LinkSettings(
                        new LinkIdentity("test", "x", 1),
                        "127.0.0.1",
                        a.port(),
                        QUEUE,
                        1,
                        Nodes.TIMING,
                        null);
        assertThatThrownBy(() -> GrpcLink.open(settings)).isInstanceOf(IOException.class);
    }

    @Test
    void triesAnAddressThatIsNoneAsItTriesAnother() {
        a.listen(atA);
        a.connect("b", 7, "nowhere");
        eventually(() -> nodes.status("a", "b").events().failures() > 1);
        a.connect("b", 7, nodes.address("a", "b"));
        b.listen(atB);
        b.connect("a", 1, nodes.address("b", "a"));
        eventually(() -> atA.news().contains("b up 7"));
    }

    private void send(String text) {
        assertThat(a.send("b", Frames.numbered(text))).isEqualTo(Sent.QUEUED);
    }

    private void meet() {
        a.listen(atA);
        b.listen(atB);
        connect();
        eventually(() -> atA.news().contains("b up 7") && atB.news().contains("a up 1"));
    }

    private void connect() {
        a.connect("b", 7, nodes.address("a", "b"));
        b.connect("a", 1, nodes.address("b", "a"));
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(5)).until(condition);
    }
}
