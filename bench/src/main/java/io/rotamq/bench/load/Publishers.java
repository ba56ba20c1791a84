package io.rotamq.bench.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Publishers that send to topics in turn, each topic always from the same one of them. */
final class Publishers {
    private static final double PATIENCE = 60;
    private static final long LONGEST = 600_000_000_000L;

    private final Reactor reactor;
    private final byte[][] topics;
    private final long[] numbers;
    private final byte[] payload;
    private final List<Publisher> all = new ArrayList<>();
    private final int[] next;
    private final long[] quota;
    private final Histogram latency = new Histogram(LONGEST, 3);
    private @Nullable SplittableRandom payloads;
    private boolean open;
    private int ready;
    private int rate;
    private long begun;
    private long allowed = Long.MAX_VALUE;
    private int first;
    private int gone;
    private long sent;
    private long acknowledged;

    Publishers(Reactor reactor, int count, int window, String[] topics, int size) {
        this.reactor = reactor;
        this.topics = new byte[topics.length][];
        for (int i = 0; i < topics.length; i++) {
            this.topics[i] = Frames.utf8(topics[i]);
        }
        this.numbers = new long[topics.length];
        this.payload = new byte[size];
        new Random(1).nextBytes(payload); // nothing for a compressor
        this.next = new int[count];
        this.quota = new long[count];
        for (int i = 0; i < count; i++) {
            next[i] = i % topics.length;
            all.add(new Publisher(this, i, window));
        }
    }

    void connect() throws IOException {
        for (Publisher each : all) {
            reactor.connect(each);
        }
        if (!reactor.run(PATIENCE, () -> ready == all.size())) {
            throw new IllegalStateException("no publishers in time");
        }
    }

    /** So many messages a second of all together; 0: as many as their windows allow. */
    void pace(int perSecond) {
        rate = perSecond;
    }

    /** Gives each message its own random payload, so that a batch does not compress either. */
    void varyPayloads() {
        payloads = new SplittableRandom(1);
    }

    /** So many messages of each publisher. */
    void begin(long each) {
        Arrays.fill(quota, each);
        open = true;
        begun = System.nanoTime();
        pump();
    }

    /** Sends what is due; to be called each millisecond or so if there is a pace. */
    void pump() {
        if (rate > 0) {
            allowed = (long) ((System.nanoTime() - begun) / 1e9 * rate);
        }
        first++;
        for (int i = 0; i < all.size(); i++) { // each is the first in turn: no one has it all
            all.get((first + i) % all.size()).pump();
        }
    }

    void stop() {
        open = false;
    }

    void leave() throws IOException {
        all.forEach(Publisher::leave);
        reactor.run(PATIENCE, () -> gone == all.size());
    }

    void ready() {
        ready++;
    }

    void left() {
        gone++;
    }

    boolean mayPublish(int publisher) {
        return open && quota[publisher] > 0 && sent < allowed;
    }

    void publish(Peer to, int publisher, int packetId) {
        if (payloads != null) {
            payloads.nextBytes(payload);
        }
        int topic = next[publisher];
        Frames.publish(
                to.room(Frames.room(topics[topic], payload)),
                topics[topic],
                packetId,
                numbers[topic]++,
                payload);
        next[publisher] = following(topic, publisher);
        quota[publisher]--;
        sent++;
    }

    private int following(int topic, int publisher) {
        int following = topic + all.size();
        return following < topics.length ? following : publisher % topics.length;
    }

    void acknowledged(long nanos) {
        acknowledged++;
        latency.recordValue(Math.min(nanos, LONGEST));
    }

    long sent() {
        return sent;
    }

    long acknowledged() {
        return acknowledged;
    }

    Histogram latency() {
        return latency;
    }
}
