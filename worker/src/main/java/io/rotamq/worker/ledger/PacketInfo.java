package io.rotamq.worker.ledger;

import java.util.List;

/**
 * The transport fields of a received PUBLISH.
 *
 * @param packetId 0 at QoS 0
 * @param identifiers the Subscription Identifiers, repeats included
 * @param dupHidden whether the client library does not report DUP
 */
public record PacketInfo(int packetId, boolean dup, List<Integer> identifiers, boolean dupHidden) {
    /** For client libraries that expose none of these fields. */
    public static final PacketInfo HIDDEN = new PacketInfo(-1, false, List.of(), true);

    public PacketInfo {
        identifiers = List.copyOf(identifiers);
    }

    /** A packet whose fields are all known. */
    public PacketInfo(int packetId, boolean dup, List<Integer> identifiers) {
        this(packetId, dup, identifiers, false);
    }

    public boolean hidden() {
        return packetId < 0;
    }
}
