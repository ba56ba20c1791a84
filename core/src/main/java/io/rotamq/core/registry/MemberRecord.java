package io.rotamq.core.registry;

import java.util.List;

/**
 * A member of a group, as other nodes need to know it.
 *
 * @param qos granted
 * @param online whether its client is connected
 * @param outlives whether the session outlives its connection
 * @param durable whether the session survives its process
 * @param window how many messages it may have unacknowledged
 * @param largest bytes of the largest packet that its client takes
 * @param keys globs of the routing keys that it takes; empty for every key
 */
public record MemberRecord(
        int qos,
        boolean online,
        boolean outlives,
        boolean durable,
        int window,
        long largest,
        List<String> keys) {
    public static MemberRecord parse(String text) {
        Facts facts = Facts.parse(text);
        String keys = facts.text("keys", "");
        return new MemberRecord(
                (int) facts.number("qos", 0),
                facts.number("online", 0) != 0,
                facts.number("outlives", 0) != 0,
                facts.number("durable", 0) != 0,
                (int) facts.number("window", 1),
                facts.number("largest", Long.MAX_VALUE),
                keys.isEmpty() ? List.of() : List.of(keys.split("\n", -1)));
    }

    @Override
    public String toString() {
        Facts facts =
                new Facts()
                        .with("qos", qos)
                        .with("online", online ? 1 : 0)
                        .with("outlives", outlives ? 1 : 0)
                        .with("durable", durable ? 1 : 0)
                        .with("window", window);
        if (largest != Long.MAX_VALUE) {
            facts.with("largest", largest);
        }
        if (!keys.isEmpty()) {
            facts.with("keys", String.join("\n", keys));
        }
        return facts.toString();
    }
}
