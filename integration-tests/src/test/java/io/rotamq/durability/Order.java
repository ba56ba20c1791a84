package io.rotamq.durability;

import java.util.HashMap;
import java.util.Map;

/**
 * In which order messages of the form {@code LINE/NUMBER} come to a receiver: those of a line one
 * after the other from 0. While a broker lives none comes before an earlier one, though the latest
 * may come again, for its publisher may have sent it again; what comes again after a crash starts a
 * line over, but leaves none out. Safe for all threads.
 */
final class Order {
    private final String receiver;
    private final Ledger ledger;

    /** The latest of each line since the broker started, and the latest ever. */
    private final Map<String, Integer> latest = new HashMap<>();

    private final Map<String, Integer> furthest = new HashMap<>();

    Order(String receiver, Ledger ledger) {
        this.receiver = receiver;
        this.ledger = ledger;
    }

    /** The broker was started anew. */
    synchronized void restarted() {
        latest.clear();
    }

    synchronized void received(String message) {
        int slash = message.lastIndexOf('/');
        String line = message.substring(0, slash);
        int number = Integer.parseInt(message.substring(slash + 1));
        Integer before = latest.put(line, number);
        if (before != null && number < before) {
            ledger.fault("%s: %s after %d".formatted(receiver, message, before));
        }
        int farthest = furthest.getOrDefault(line, -1);
        if (number > farthest + 1) {
            ledger.fault("%s: %s, the last one was %d".formatted(receiver, message, farthest));
        }
        furthest.put(line, Math.max(farthest, number));
    }
}
