package io.rotamq.core.store;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.store.SnapshotItems.Item;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A migrating session, as the records that a store would hold for it. Its ids are valid only within
 * the snapshot; the receiving node assigns its own.
 *
 * @param deliveries in order: those in flight, then the queued ones
 * @param history the messages that the session must not receive again
 * @param messages those that the deliveries refer to, in order of arrival
 * @param pages null unless the session has paged messages, or this is a batch of them
 * @param forwarding what the sender says about messages that it has yet to forward
 */
public record SessionSnapshot(
        SessionRecord session,
        List<SubscriptionRecord> subscriptions,
        List<InboundRecord> inbound,
        List<MessageRecord> messages,
        List<DeliveryRecord> deliveries,
        History history,
        @Nullable PageTransfer pages,
        Forwarding forwarding) {
    /** The session's id within a snapshot. */
    public static final long SESSION = SnapshotItems.SESSION;

    /** Estimated bytes per record, without a payload. */
    private static final long RECORD = 64;

    private static final String SEEN = "seen";
    private static final String HIGH_WATER_MARKS = "horizon";
    private static final String GAP = "gap";
    private static final String COPY = "copy";

    /** A separate item: older nodes skip it, but would reject a newer session record. */
    private static final String USER = "user";

    private static final String PAGES = "pages";
    private static final String WAITING = "waiting";

    /** The item that holds the number of other items. */
    private static final String COUNT = "count";

    /**
     * The identities of non-shared messages that may also reach the session by another route.
     *
     * @param seen individual messages that the session has received
     * @param highWaterMarks for each series of identities, the latest that the session's previous
     *     nodes have seen
     * @param gap identifies the latest loss of what the session had seen; 0 if there was none.
     *     Forwarded messages carry that of the sender's snapshot.
     * @param replays the unfinished replays of retained messages, and the topics that they have
     *     sent
     * @param copy tells the sender's copy of the session from others that it is still forwarding
     *     for; 0 if it is unknown
     */
    public record History(
            List<Long> seen,
            List<Long> highWaterMarks,
            long gap,
            EarlierOwners waiting,
            List<ReplayRecord> replays,
            long copy) {
        public static final History NONE = new History(List.of(), List.of(), 0);

        public History(List<Long> seen, List<Long> highWaterMarks, long gap) {
            this(seen, highWaterMarks, gap, EarlierOwners.NONE, List.of(), 0);
        }

        /** For messages that are forwarded after a snapshot. */
        public static History ofForwarded(long gap, long copy) {
            return new History(List.of(), List.of(), gap, EarlierOwners.NONE, List.of(), copy);
        }
    }

    /** Sent as an empty item of that name, which older nodes skip. */
    public enum Forwarding {
        UNREPORTED("forwarding-unreported"),
        /** With a session: messages follow, and the last batch says so. */
        FOLLOWS("forwarding-follows"),
        /** With the last batch. */
        ENDED("forwarding-ended");

        private final String kind;

        Forwarding(String kind) {
            this.kind = kind;
        }

        private static Forwarding of(List<Item> items) {
            for (Forwarding each : values()) {
                if (items.stream().anyMatch(item -> item.kind().equals(each.kind))) {
                    return each;
                }
            }
            return UNREPORTED;
        }
    }

    public SessionSnapshot(
            SessionRecord session,
            List<SubscriptionRecord> subscriptions,
            List<InboundRecord> inbound,
            List<MessageRecord> messages,
            List<DeliveryRecord> deliveries,
            History history,
            @Nullable PageTransfer pages) {
        this(
                session,
                subscriptions,
                inbound,
                messages,
                deliveries,
                history,
                pages,
                Forwarding.UNREPORTED);
    }

    /** Without paged messages. */
    public SessionSnapshot(
            SessionRecord session,
            List<SubscriptionRecord> subscriptions,
            List<InboundRecord> inbound,
            List<MessageRecord> messages,
            List<DeliveryRecord> deliveries,
            History history) {
        this(session, subscriptions, inbound, messages, deliveries, history, null);
    }

    public SessionSnapshot withPages(@Nullable PageTransfer next) {
        return new SessionSnapshot(
                session, subscriptions, inbound, messages, deliveries, history, next, forwarding);
    }

    public SessionSnapshot withForwarding(Forwarding next) {
        return new SessionSnapshot(
                session, subscriptions, inbound, messages, deliveries, history, pages, next);
    }

    /** Whether it holds only forwarded messages, for a session that the receiver already has. */
    public boolean isMessagesOnly() {
        return session.expiry() == 0;
    }

    /** Estimated size in bytes; never 0. */
    public long size() {
        return RECORD * (1 + subscriptions.size() + deliveries.size() + history.replays().size())
                + messages.stream()
                        .mapToLong(each -> RECORD + each.content().publish().payload().length)
                        .sum();
    }

    /** Encodes the records for sending. */
    public List<Item> items() {
        Batch batch = new Batch();
        session.withUsername(null).put(batch);
        subscriptions.forEach(record -> record.put(batch));
        inbound.forEach(record -> record.put(batch));
        messages.forEach(record -> record.put(batch));
        deliveries.forEach(record -> record.put(batch));
        history.replays().forEach(record -> record.put(batch));
        List<Item> items = new ArrayList<>(batch.entries());
        batch.forEach(new ItemCollector(items));
        items.add(numbers(SEEN, history.seen()));
        items.add(numbers(HIGH_WATER_MARKS, history.highWaterMarks()));
        if (history.gap() != 0) {
            items.add(new Item(GAP, new byte[0], bytes(history.gap())));
        }
        if (history.copy() != 0) {
            items.add(new Item(COPY, new byte[0], bytes(history.copy())));
        }
        if (!history.waiting().sources().isEmpty()) {
            items.add(numbers(WAITING, history.waiting().numbers()));
        }

        String username = session.username();
        if (username != null) {
            items.add(new Item(USER, new byte[0], username.getBytes(StandardCharsets.UTF_8)));
        }
        if (pages != null) {
            items.add(numbers(PAGES, pages.numbers()));
        }
        if (forwarding != Forwarding.UNREPORTED) {
            items.add(new Item(forwarding.kind, new byte[0], new byte[0]));
        }
        items.add(new Item(COUNT, new byte[0], bytes(items.size())));
        return items;
    }

    private static Item numbers(String kind, List<Long> numbers) {
        ByteBuffer value = ByteBuffer.allocate(Long.BYTES * numbers.size());
        numbers.forEach(value::putLong);
        return new Item(kind, new byte[0], value.array());
    }

    private static void readNumbers(byte[] value, List<Long> numbers) {
        for (ByteBuffer in = ByteBuffer.wrap(value); in.remaining() >= Long.BYTES; ) {
            numbers.add(in.getLong());
        }
    }

    private static long number(byte[] bytes) {
        if (bytes.length != Long.BYTES) {
            throw new StoreException("a number in a session snapshot is damaged");
        }
        return ByteBuffer.wrap(bytes).getLong();
    }

    private static byte[] bytes(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    private record ItemCollector(List<Item> items) implements Batch.Visitor {
        @Override
        public void put(Kind kind, byte[] array, int key, int keyLength, int value, int length) {
            items.add(
                    new Item(
                            kind.label(),
                            Arrays.copyOfRange(array, key, key + keyLength),
                            Arrays.copyOfRange(array, value, value + length)));
        }

        @Override
        public void delete(Kind kind, byte[] array, int key, int keyLength) {
            throw new IllegalStateException("a snapshot contains no deletions");
        }

        @Override
        public void deleteRange(
                Kind kind, byte[] array, int from, int fromLength, int to, int toLength) {
            throw new IllegalStateException("a snapshot contains no deletions");
        }
    }

    /**
     * Decodes another node's items, skipping kinds that this version does not know.
     *
     * @throws StoreException if a record is damaged or missing, or there is not exactly one session
     */
    public static SessionSnapshot of(List<Item> items) {
        List<SessionRecord> sessions = new ArrayList<>();
        SessionSnapshot snapshot =
                new SessionSnapshot(
                        NO_SESSION,
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        emptyHistory(items));
        Set<String> seen = new HashSet<>();
        List<Long> pages = new ArrayList<>();
        long expected = -1;
        String username = null;
        for (Item item : items) {
            // An item that was resent after a timeout arrives twice.
            if (!seen.add(item.kind() + new String(item.key(), StandardCharsets.ISO_8859_1))) {
                continue;
            }
            byte[] key = item.key();
            byte[] value = item.value();
            switch (item.kind()) {
                case "session" -> sessions.add(SessionRecord.read(key, value));
                case "subscription" ->
                        snapshot.subscriptions.add(SubscriptionRecord.read(key, value));
                case "inbound" -> snapshot.inbound.add(InboundRecord.read(key, value));
                case "message" -> snapshot.messages.add(MessageRecord.read(key, value));
                case "delivery" -> snapshot.deliveries.add(DeliveryRecord.read(key, value));
                case "replay" -> snapshot.history.replays().add(ReplayRecord.read(key, value));
                case USER -> username = new String(value, StandardCharsets.UTF_8);
                case COUNT -> expected = number(value);
                case SEEN -> readNumbers(value, snapshot.history.seen());
                case HIGH_WATER_MARKS -> readNumbers(value, snapshot.history.highWaterMarks());
                case PAGES -> readNumbers(value, pages);
                default -> {}
            }
        }
        if (expected != seen.size() - 1) {
            throw new StoreException("a session snapshot is incomplete");
        }
        if (sessions.size() != 1) {
            throw new StoreException(
                    "a session snapshot has " + sessions.size() + " session records");
        }
        return snapshot.sorted(sessions.getFirst().withUsername(username), PageTransfer.of(pages))
                .withForwarding(Forwarding.of(items));
    }

    /** Its lists are filled while the items are read. */
    private static History emptyHistory(List<Item> items) {
        return new History(
                new ArrayList<>(),
                new ArrayList<>(),
                number(items, GAP),
                waiting(items),
                new ArrayList<>(),
                number(items, COPY));
    }

    private static EarlierOwners waiting(List<Item> items) {
        List<Long> numbers = new ArrayList<>();
        items.stream()
                .filter(item -> item.kind().equals(WAITING))
                .findAny()
                .ifPresent(item -> readNumbers(item.value(), numbers));
        return EarlierOwners.of(numbers);
    }

    private static long number(List<Item> items, String kind) {
        return items.stream()
                .filter(item -> item.kind().equals(kind))
                .mapToLong(item -> number(item.value()))
                .findAny()
                .orElse(0);
    }

    private SessionSnapshot sorted(SessionRecord record, @Nullable PageTransfer transfer) {
        subscriptions.sort(Comparator.comparingLong(SubscriptionRecord::since));
        messages.sort(Comparator.comparingLong(each -> each.content().arrival()));
        deliveries.sort(Comparator.comparingLong(DeliveryRecord::sequence));
        return new SessionSnapshot(
                record, subscriptions, inbound, messages, deliveries, history, transfer);
    }

    /** Like {@link #of}, but returns null instead of throwing. */
    public static @Nullable SessionSnapshot read(List<Item> items) {
        try {
            return of(items);
        } catch (StoreException e) {
            return null;
        }
    }

    private static final SessionRecord NO_SESSION = new SessionRecord(0, "", 0, 0, null);

    @Override
    public String toString() {
        return "the session of "
                + session.clientId()
                + " with "
                + deliveries.size()
                + " deliveries"
                + (subscriptions.isEmpty() ? "" : " and " + subscriptions.size() + " filters");
    }
}
