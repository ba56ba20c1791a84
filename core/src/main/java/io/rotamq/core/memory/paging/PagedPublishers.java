package io.rotamq.core.memory.paging;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The publishers of a backlog's paged messages. A page stores only the client identifier, while
 * {@code sticky} and {@code round_robin} keep their position with the {@link Publisher} of a
 * connection. Beyond its capacity, it forgets the clients that it saw least recently.
 */
public final class PagedPublishers {
    /** An estimate for one connection that nothing else refers to. */
    private static final int ENTRY_BYTES = 400;

    /** It may take one part in this many of the memory limit. */
    private static final int MEMORY_SHARE = 16;

    /** With more publishers, a random start for each message is about as even. */
    private static final int ROUND_ROBIN_CAPACITY = 1_024;

    private final SequencedMap<String, Deque<Connection>> byClient =
            new LinkedHashMap<>(0, 0.75f, true);
    private final long memoryLimit;
    private long capacity;
    private long size;

    private static final class Connection {
        final Publisher publisher;

        /** The arrival number of its latest known message. */
        long lastArrival;

        Connection(Publisher publisher, long lastArrival) {
            this.publisher = publisher;
            this.lastArrival = lastArrival;
        }
    }

    public PagedPublishers(long memoryLimit) {
        this.memoryLimit = memoryLimit;
    }

    /** Call before first use, and when the group's strategy may have changed. */
    public void follow(StrategyName strategy) {
        long most = Math.max(1, memoryLimit / MEMORY_SHARE / ENTRY_BYTES);
        capacity =
                switch (strategy) {
                    case STICKY -> most;
                    case ROUND_ROBIN -> Math.min(most, ROUND_ROBIN_CAPACITY);
                    default -> 0;
                };
        trim();
    }

    /** Notes the publisher of a message that is paged, or that precedes the stored pages. */
    @SuppressWarnings("ReferenceEquality") // an instance stands for a connection
    public void add(Message message) {
        if (capacity == 0) {
            return;
        }
        Deque<Connection> connections = byClient.get(message.publisher().clientId());
        Connection last = connections == null ? null : connections.getLast();
        if (last != null && last.publisher == message.publisher()) {
            last.lastArrival = Math.max(last.lastArrival, message.arrival());
        } else if (last == null || last.lastArrival < message.arrival()) {
            append(message.publisher(), message.arrival());
        }
    }

    /** Gives a loaded message its publisher. A client's messages must be loaded in order. */
    public Message restore(Message loaded) {
        return capacity == 0
                ? loaded
                : loaded.withPublisher(take(loaded.publisher().clientId(), loaded.arrival()));
    }

    Publisher take(String clientId, long arrival) {
        Deque<Connection> connections = byClient.get(clientId);
        if (connections == null) {
            // Its later messages must share this one.
            Publisher unknown = new Publisher(clientId);
            append(unknown, arrival);
            return unknown;
        }
        while (connections.size() > 1 && connections.getFirst().lastArrival < arrival) {
            connections.removeFirst();
            size--;
        }
        Connection first = connections.getFirst();
        if (connections.size() == 1 && first.lastArrival == arrival) {
            byClient.remove(clientId);
            size--;
        }
        return first.publisher;
    }

    private void append(Publisher publisher, long arrival) {
        byClient.computeIfAbsent(publisher.clientId(), _ -> new ArrayDeque<>(1))
                .add(new Connection(publisher, arrival));
        size++;
        trim();
    }

    private void trim() {
        while (size > capacity) {
            size -= byClient.pollFirstEntry().getValue().size();
        }
    }
}
