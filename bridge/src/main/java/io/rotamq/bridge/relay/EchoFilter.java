package io.rotamq.bridge.relay;

import io.rotamq.core.plaingroup.strategy.Rendezvous;
import io.rotamq.mqtt.Publish;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * Recognises a bridge's own messages when a broker without No Local sends them back. Each message
 * sent cancels one that arrives with its topic and payload. In doubt a message passes. One thread.
 */
public final class EchoFilter {

    static final int MAX_EXPECTED = 100_000;
    static final long EXPECTED_MILLIS = 60_000;

    /** The message that was sent longest ago comes first. */
    private final SequencedMap<Long, Expected> expected = new LinkedHashMap<>();

    /** By packet identifier. */
    private final Map<Integer, Long> unacknowledged = new HashMap<>();

    private record Expected(int count, long sentAt) {}

    public void sent(Publish message, long now) {
        long key = fingerprint(message);
        Expected earlier = expected.get(key);
        expected.putLast(key, new Expected(earlier == null ? 1 : earlier.count + 1, now));
        if (message.qos() > 0) {
            unacknowledged.put(message.packetId(), key);
        }
        if (expected.size() > MAX_EXPECTED) {
            expected.pollFirstEntry();
        }
    }

    public void acknowledged(int packetId) {
        unacknowledged.remove(packetId);
    }

    public boolean isEcho(Publish message) {
        return !expected.isEmpty() && cancel(fingerprint(message));
    }

    /** Unacknowledged messages may never have arrived, and are sent again. */
    public void disconnected() {
        unacknowledged.values().forEach(this::cancel);
        unacknowledged.clear();
    }

    /** Echoes of the earlier connections will not come. */
    public void clear() {
        expected.clear();
    }

    /** Takes the time until which the broker is known to have read what was sent. */
    public void expire(long read) {
        while (!expected.isEmpty()
                && read - expected.firstEntry().getValue().sentAt > EXPECTED_MILLIS) {
            expected.pollFirstEntry();
        }
    }

    private boolean cancel(long key) {
        Expected found = expected.get(key);
        if (found != null && found.count > 1) {
            expected.put(key, new Expected(found.count - 1, found.sentAt));
        } else {
            expected.remove(key);
        }
        return found != null;
    }

    /** Of its topic and payload. */
    public static long fingerprint(Publish message) {
        CRC32 high = new CRC32();
        CRC32C low = new CRC32C();
        high.update(message.payload());
        low.update(message.payload());
        return (high.getValue() << Integer.SIZE | low.getValue())
                ^ Rendezvous.mix(message.topic().hashCode());
    }
}
