package io.rotamq.core.cluster;

import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Frame.RetainedDigest;
import io.rotamq.core.link.Frame.RetainedDigest.Known;
import io.rotamq.core.link.Frame.RetainedWanted;
import io.rotamq.core.link.Frame.Version;
import io.rotamq.core.link.Link;
import io.rotamq.core.link.Link.Sent;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What one peer has yet to be told and asked about retained messages. Owned by the first shard; any
 * shard may say that something has arrived.
 */
final class RetainedDebt {
    /** Of a digest and of a question. */
    static final int PIECE = 200 << 10;

    /** What a topic takes there besides its name. */
    static final long ELEMENT = 32;

    /** Of one tick: other messages for the peer must not wait long behind those. */
    private static final long PORTION = 1 << 20;

    private final Peer peer;
    private final Link link;
    private final RetainedTopics topics;

    /** Topics whose last change it is to be sent. */
    private final Set<String> owed = new LinkedHashSet<>();

    /** Topics of which it is to hear that there is a newer version. */
    private final Set<String> news = new LinkedHashSet<>();

    private final Set<String> questions = new LinkedHashSet<>();

    /** What it said that it has and did not send yet. */
    private final Map<String, Version> awaited = new ConcurrentHashMap<>();

    /** The latest topic of the digest that is being sent; null if none is. */
    private @Nullable String digested;

    private long left = PORTION;
    private boolean up;

    RetainedDebt(Peer peer, Link link, RetainedTopics topics) {
        this.peer = peer;
        this.link = link;
        this.topics = topics;
    }

    /** What was on its way before is lost: it hears of all versions, and is asked again. */
    void up() {
        up = true;
        owed.clear();
        news.clear();
        digested = "";
        questions.addAll(awaited.keySet());
        say();
    }

    void down() {
        up = false;
        owed.clear();
        news.clear();
        questions.clear();
        digested = null;
    }

    void dead() {
        down();
        awaited.clear();
    }

    void tick() {
        left = PORTION;
        say();
    }

    /** It hears of all versions once more. */
    void digest() {
        if (up) {
            digested = "";
            say();
        }
    }

    /** It is to be sent these; without a stream it learns with the next one. */
    void owe(List<String> more) {
        if (up) {
            owed.addAll(more);
            say();
        }
    }

    void news(String topic) {
        if (up) {
            news.add(topic);
            say();
        }
    }

    /** It has these, which are newer than what is here. */
    void offered(List<Known> more) {
        for (Known known : more) {
            awaited.put(known.topic(), known.version());
            questions.add(known.topic());
        }
        say();
    }

    /** It may have these: another node had them and cannot be reached any more. */
    void ask(Set<String> more) {
        if (up) {
            questions.addAll(more);
            say();
        }
    }

    /** Whether it will send that version or a newer one, so that nobody else need do it. */
    boolean brings(Known known) {
        Version coming = awaited.get(known.topic());
        return up && coming != null && coming.compareTo(known.version()) >= 0;
    }

    Set<String> awaited() {
        return awaited.keySet();
    }

    /** Something came from it; true if it had been asked. Any shard. */
    boolean arrived(String topic, Version version) {
        Version expected = awaited.get(topic);
        return expected != null
                && version.compareTo(expected) >= 0
                && awaited.remove(topic, expected);
    }

    /** Says what there is to say, within the portion of a tick. */
    private void say() {
        while (up && left > 0) {
            long said = sayNext();
            if (said == 0) {
                return;
            }
            left -= said;
        }
    }

    /** Bytes; 0 if there is nothing to say, or the link takes nothing now. */
    private long sayNext() {
        if (!questions.isEmpty()) {
            return sayQuestions();
        } else if (digested != null) {
            return sayDigest(digested);
        } else if (!news.isEmpty()) {
            return sayNews();
        }
        return owed.isEmpty() ? 0 : sayChange(owed.iterator().next());
    }

    private long sayQuestions() {
        List<String> piece = piece(questions);
        if (!send(new RetainedWanted(piece))) {
            return 0;
        }
        piece.forEach(questions::remove);
        return weight(piece);
    }

    private long sayDigest(String after) {
        List<Known> piece = topics.known(after, PIECE);
        if (!send(new RetainedDigest(piece, piece.isEmpty()))) {
            return 0;
        }
        digested = piece.isEmpty() ? null : piece.getLast().topic();
        return ELEMENT + weight(piece.stream().map(Known::topic).toList());
    }

    private long sayNews() {
        List<String> piece = piece(news);
        List<Known> known = new ArrayList<>();
        for (String topic : piece) {
            Known one = topics.known(topic);
            if (one != null) {
                known.add(one);
            }
        }
        if (!known.isEmpty() && !send(new RetainedDigest(known, false))) {
            return 0;
        }
        piece.forEach(news::remove);
        return weight(piece);
    }

    private long sayChange(String topic) {
        Frame.Retained change = topics.latest(topic);
        if (change != null && !send(change)) {
            return 0;
        }
        owed.remove(topic);
        return ELEMENT
                + topic.length()
                + (change == null ? 0 : change.message().publish().payload().length);
    }

    private boolean send(Frame frame) {
        return link.send(peer.name(), frame) == Sent.QUEUED;
    }

    private static List<String> piece(Set<String> from) {
        List<String> piece = new ArrayList<>();
        long size = 0;
        for (Iterator<String> all = from.iterator(); all.hasNext() && size < PIECE; ) {
            String topic = all.next();
            piece.add(topic);
            size += ELEMENT + topic.length();
        }
        return piece;
    }

    private static long weight(List<String> piece) {
        return piece.stream().mapToLong(topic -> ELEMENT + topic.length()).sum();
    }
}
