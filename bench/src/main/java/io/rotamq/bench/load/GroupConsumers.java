package io.rotamq.bench.load;

import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * The persistent members of one share group. They acknowledge each message and verify its number.
 */
final class GroupConsumers implements Peer.Handler {
    static final String TOPIC_PREFIX = "load/";

    private final BitSet seen = new BitSet();
    private final int keys;
    private final int window;
    private final boolean ordered;
    private int connections;
    private int subscribed;
    private long received;

    GroupConsumers(int keys, int window, boolean ordered) {
        this.keys = keys;
        this.window = window;
        this.ordered = ordered;
    }

    int subscribed() {
        return subscribed;
    }

    long received() {
        return received;
    }

    @Override
    public void connected(Peer peer) {
        peer.send(Frames.connect("consumer-" + connections++, true, window));
    }

    @Override
    public void packet(Peer peer, int first, ByteBuffer body) {
        switch (first & 0xF0) {
            case Frames.PUBLISH -> consume(peer, body);
            case Frames.CONNACK -> {
                Frames.refuse("CONNACK", body.get(body.position() + 1) & 0xFF);
                peer.send(Frames.subscribe("$share/workers/" + TOPIC_PREFIX + "#"));
            }
            case Frames.SUBACK -> {
                Frames.refuse("SUBACK", body.get(body.limit() - 1) & 0xFF);
                subscribed++;
            }
            default -> throw new IllegalStateException("packet " + Integer.toHexString(first));
        }
    }

    private void consume(Peer peer, ByteBuffer body) {
        int key = key(body);
        Frames.puback(peer.room(4), Frames.publishedAs(body));
        long number = body.getLong();
        int bit = Math.toIntExact(number * keys + key);
        if (seen.get(bit) || (ordered && number > 0 && !seen.get(bit - keys))) {
            throw new IllegalStateException(
                    "message %d of key %d is duplicated or out of order".formatted(number, key));
        }
        seen.set(bit);
        received++;
    }

    private static int key(ByteBuffer publish) {
        int topicAt = publish.position() + Short.BYTES;
        int topicEnd = topicAt + publish.getShort(publish.position());
        int key = 0;
        for (int i = topicAt + TOPIC_PREFIX.length(); i < topicEnd; i++) {
            key = 10 * key + publish.get(i) - '0';
        }
        return key;
    }

    @Override
    public void closed(Peer peer) {
        throw new IllegalStateException("the broker disconnected a consumer");
    }
}
