package io.rotamq.core.publish.retained;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Frame.RetainedDigest;
import io.rotamq.core.cluster.link.Frame.RetainedDigest.Known;
import io.rotamq.core.cluster.link.Frame.RetainedWanted;
import io.rotamq.core.cluster.link.Frame.Version;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.link.Link.Sent;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The anti-entropy state for one peer: digests, requests and changes still to send. Owned by the
 * first shard, except for {@link #arrived}.
 */
final class PeerSync {
    /** Maximum bytes of a digest or request frame. */
    static final int FRAME_BYTES = 200 << 10;

    /** Bytes per topic, besides its name. */
    static final long BYTES_PER_TOPIC = 32;

    /** Bytes per tick, so that other traffic is not delayed. */
    private static final long BYTES_PER_TICK = 1 << 20;

    private final String peer;
    private final Link link;
    private final RetainedStore topics;

    /** Topics whose latest change is still to be sent to the peer. */
    private final Set<String> unsent = new LinkedHashSet<>();

    /** Topics whose newer version is to be advertised. */
    private final Set<String> adverts = new LinkedHashSet<>();

    private final Set<String> requests = new LinkedHashSet<>();

    /** Versions that the peer advertised and has not sent yet. */
    private final Map<String, Offer> awaited = new ConcurrentHashMap<>();

    /** The number of complete digests that the peer has sent. */
    private long digestsReceived;

    /** The latest topic of the digest that is being sent; null if none is. */
    private @Nullable String digested;

    private long tickBudget = BYTES_PER_TICK;
    private boolean up;

    PeerSync(String peer, Link link, RetainedStore topics) {
        this.peer = peer;
        this.link = link;
        this.topics = topics;
    }

    /** An advertised version, and the number of the digest that it came in or before. */
    private record Offer(Version version, long digest) {}

    /** Earlier frames may be lost: resends the digest and the open requests. */
    void up() {
        up = true;
        unsent.clear();
        adverts.clear();
        digested = "";
        requests.addAll(awaited.keySet());
        flush();
    }

    void down() {
        up = false;
        unsent.clear();
        adverts.clear();
        requests.clear();
        digested = null;
    }

    void dead() {
        down();
        awaited.clear();
    }

    void tick() {
        tickBudget = BYTES_PER_TICK;
        flush();
    }

    /** Resends the digest. */
    void digest() {
        if (up) {
            digested = "";
            flush();
        }
    }

    /** Resends the digest, unless that would delay changes or restart a digest. */
    void digestIfIdle() {
        if (digested == null && unsent.isEmpty()) {
            digest();
        }
    }

    /** Queues changes to send. While the link is down, the next digest covers them. */
    void enqueue(List<String> more) {
        if (up) {
            unsent.addAll(more);
            flush();
        }
    }

    void advertise(String topic) {
        if (up) {
            adverts.add(topic);
            flush();
        }
    }

    /** Requests newer versions that the peer advertised. */
    void offered(List<Known> more) {
        for (Known known : more) {
            awaited.put(known.topic(), new Offer(known.version(), digestsReceived));
            requests.add(known.topic());
        }
        flush();
    }

    /**
     * Ends the wait for versions that the peer's digest has not offered again. Either this node has
     * caught up by another way, or the peer no longer has them, so they would never be sent.
     *
     * @return the topics whose version this node still lacks
     */
    Set<String> digestEnded() {
        Set<String> lacking = new LinkedHashSet<>();
        awaited.forEach((topic, offer) -> {
            if (offer.digest() < digestsReceived) {
                awaited.remove(topic);
                if (topics.wants(topic, offer.version())) {
                    lacking.add(topic);
                }
            }
        });
        digestsReceived++;
        return lacking;
    }

    /** Requests topics that another peer had advertised and cannot send. */
    void request(Set<String> more) {
        if (up) {
            requests.addAll(more);
            flush();
        }
    }

    /**
     * Whether the peer is about to send that version or a newer one, so that no other need be
     * asked.
     */
    boolean willSend(Known known) {
        Offer coming = awaited.get(known.topic());
        return up && coming != null && coming.version().compareTo(known.version()) >= 0;
    }

    boolean hasSentDigest() {
        return up && digested == null;
    }

    Set<String> awaited() {
        return awaited.keySet();
    }

    /** A change has arrived from the peer; true if it had been requested. Any shard. */
    boolean arrived(String topic, Version version) {
        Offer expected = awaited.get(topic);
        return expected != null
                && version.compareTo(expected.version()) >= 0
                && awaited.remove(topic, expected);
    }

    /** Sends queued frames, within the budget of a tick. */
    private void flush() {
        while (up && tickBudget > 0) {
            long sent = sendNext();
            if (sent == 0) {
                return;
            }
            tickBudget -= sent;
        }
    }

    /** Returns the bytes sent; 0 if nothing is queued or the link is full. */
    private long sendNext() {
        if (!requests.isEmpty()) {
            return sendRequests();
        } else if (digested != null) {
            return sendDigest(digested);
        } else if (!adverts.isEmpty()) {
            return sendAdverts();
        }
        return unsent.isEmpty() ? 0 : sendChange(unsent.iterator().next());
    }

    private long sendRequests() {
        List<String> batch = nextBatch(requests);
        if (!send(new RetainedWanted(batch))) {
            return 0;
        }
        batch.forEach(requests::remove);
        return weight(batch);
    }

    private long sendDigest(String after) {
        List<Known> batch = topics.known(after, FRAME_BYTES);
        if (!send(new RetainedDigest(batch, batch.isEmpty()))) {
            return 0;
        }
        digested = batch.isEmpty() ? null : batch.getLast().topic();
        return BYTES_PER_TOPIC + weight(batch.stream().map(Known::topic).toList());
    }

    private long sendAdverts() {
        List<String> batch = nextBatch(adverts);
        List<Known> known = new ArrayList<>();
        for (String topic : batch) {
            Known one = topics.known(topic);
            if (one != null) {
                known.add(one);
            }
        }
        if (!known.isEmpty() && !send(new RetainedDigest(known, false))) {
            return 0;
        }
        batch.forEach(adverts::remove);
        return weight(batch);
    }

    private long sendChange(String topic) {
        Frame.Retained change = topics.latest(topic);
        if (change != null && !send(change)) {
            return 0;
        }
        unsent.remove(topic);
        return BYTES_PER_TOPIC
                + topic.length()
                + (change == null ? 0 : change.message().publish().payload().length);
    }

    private boolean send(Frame frame) {
        return link.send(peer, frame) == Sent.QUEUED;
    }

    private static List<String> nextBatch(Set<String> from) {
        List<String> batch = new ArrayList<>();
        long size = 0;
        for (Iterator<String> all = from.iterator(); all.hasNext() && size < FRAME_BYTES; ) {
            String topic = all.next();
            batch.add(topic);
            size += BYTES_PER_TOPIC + topic.length();
        }
        return batch;
    }

    private static long weight(List<String> batch) {
        return batch.stream().mapToLong(topic -> BYTES_PER_TOPIC + topic.length()).sum();
    }
}
