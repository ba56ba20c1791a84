package io.rotamq.durability;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Who is owed messages: a session, or a group as a whole, whose members share it. Safe for all
 * threads.
 */
final class Receiver {
    private final String name;
    private final Ledger ledger;
    private final @Nullable Order order;
    private final boolean keyed;

    /** Who holds what of a line; of groups with keys. */
    private final Map<String, String> holders = new ConcurrentHashMap<>();

    private Receiver(String name, Ledger ledger, @Nullable Order order, boolean keyed) {
        this.name = name;
        this.ledger = ledger;
        this.order = order;
        this.keyed = keyed;
    }

    /** Gets the messages in whatever order. */
    static Receiver unordered(String name, Ledger ledger) {
        return new Receiver(name, ledger, null, false);
    }

    /** Gets those of each publisher in their order. */
    static Receiver ordered(String name, Ledger ledger) {
        return new Receiver(name, ledger, new Order(name, ledger), false);
    }

    /** Gets those of each publisher in their order, and is never given two of them at once. */
    static Receiver keyed(String name, Ledger ledger) {
        return new Receiver(name, ledger, new Order(name, ledger), true);
    }

    String name() {
        return name;
    }

    /** The broker was started anew. */
    void restarted() {
        if (order != null) {
            order.restarted();
        }
    }

    /** Came to somebody who will acknowledge it, for the first time as far as that one knows. */
    void received(String member, String message) {
        ledger.received(name, message);
        if (keyed) {
            String holding = member + " has " + message;
            String holder = holders.put(line(message), holding);
            if (holder != null) {
                ledger.fault("%s: %s while %s".formatted(name, holding, holder));
            }
        }
        if (order != null) {
            order.received(message);
        }
    }

    /** Is about to be acknowledged for good. */
    void finished(String member, String message) {
        holders.remove(line(message), member + " has " + message);
    }

    private static String line(String message) {
        return message.substring(0, message.lastIndexOf('/'));
    }
}
