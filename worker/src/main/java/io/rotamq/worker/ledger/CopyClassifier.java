package io.rotamq.worker.ledger;

import io.rotamq.worker.ledger.Explanation.Copy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Remembers recent event ids and classifies further copies. Guarded by the ledger's lock. */
final class CopyClassifier {
    private static final int MAX_PACKETS_PER_EVENT = 64;

    private final Map<String, Copies> events = new LinkedHashMap<>();
    private final int capacity;
    private long connection;
    private long sessionStart;

    CopyClassifier(int capacity) {
        this.capacity = capacity;
    }

    long connected(boolean sessionPresent) {
        connection++;
        if (!sessionPresent) {
            sessionStart = connection;
        }
        return connection;
    }

    Copy classify(
            String eventId,
            PacketInfo packet,
            List<Integer> identifiers,
            List<FilterHistory> filters) {
        Copies copies =
                events.computeIfAbsent(
                        eventId,
                        id -> new Copies(connection, new ArrayList<>(1), new HashMap<>(2)));
        if (events.size() > capacity) {
            events.remove(events.keySet().iterator().next());
        }
        Long earlier = copies.connectionByPacketId.get(packet.packetId());
        if (earlier != null || copies.connectionByPacketId.size() < MAX_PACKETS_PER_EVENT) {
            copies.connectionByPacketId.put(packet.packetId(), connection);
        }
        if (copies.identifiers.isEmpty()) {
            copies.identifiers.addAll(identifiers);
            return Copy.FIRST;
        }
        boolean resumed = earlier != null && earlier >= sessionStart && earlier < connection;
        if (packet.hidden() && resumed) {
            return Copy.INDETERMINATE;
        }
        if ((packet.dup() || packet.dupHidden()) && packet.packetId() > 0 && resumed) {
            return Copy.RETRANSMISSION;
        }
        // A resend on a live connection [MQTT-4.4.0-1] is no overlap, nor is a copy in a new
        // session.
        if ((packet.dup() && earlier != null) || copies.firstConnection < sessionStart) {
            return Copy.UNEXPLAINED;
        }
        List<Integer> all = new ArrayList<>(copies.identifiers);
        all.addAll(identifiers);
        if (!new IdentifierMatching(filters, all, true).isComplete()) {
            return Copy.UNEXPLAINED;
        }
        copies.identifiers.addAll(identifiers);
        return Copy.OVERLAP;
    }

    private record Copies(
            long firstConnection,
            List<Integer> identifiers,
            Map<Integer, Long> connectionByPacketId) {}
}
