package io.rotamq.worker.ledger;

import java.util.List;

/**
 * The transport fields of a received PUBLISH.
 *
 * @param packetId 0 at QoS 0
 * @param identifiers the Subscription Identifiers, repeats included
 */
public record PacketInfo(int packetId, boolean dup, List<Integer> identifiers) {
    /** For client libraries that expose none of these fields. */
    public static final PacketInfo HIDDEN = new PacketInfo(-1, false, List.of());

    public PacketInfo {
        identifiers = List.copyOf(identifiers);
    }

    public boolean hidden() {
        return packetId < 0;
    }
}
