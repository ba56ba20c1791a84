package io.rotamq.core.connection;

import io.rotamq.core.connection.client.Traffic;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.Unsubscribe;
import io.rotamq.mqtt.UserProperty;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The packets of one connection that wait to be handled, and their memory. Owned by its shard. */
final class HeldPackets {
    /** The heap of a packet or a string, besides its content. */
    private static final int OVERHEAD_BYTES = 128;

    private final Budget budget;
    private final Deque<Entry> entries = new ArrayDeque<>();
    private long bytes;
    private long publishes;
    private long payloadBytes;

    /** What has been done about a packet that waits. */
    enum Stage {
        RECEIVED,
        AUTHORIZED,
        /** A settlement has taken effect, and only its acknowledgement waits. */
        SETTLED
    }

    record Entry(Packet packet, Stage stage) {}

    /** The memory that the connections of one shard share. */
    static final class Budget {
        private static final long LIMIT = 16 << 20;
        private static final int SMALL_BYTES = 16 << 10;

        private long used;

        boolean isExceeded() {
            return used > LIMIT;
        }

        /** Slowed clients may fill the limit, so those that await an authorization get as much. */
        boolean hasRoomToAuthorize(Packet packet) {
            long bytes = size(packet);
            return bytes <= SMALL_BYTES || used <= LIMIT || used + bytes <= 2 * LIMIT;
        }
    }

    HeldPackets(Budget budget) {
        this.budget = budget;
    }

    void addLast(Packet packet, Stage stage) {
        entries.addLast(new Entry(packet, stage));
        count(packet, 1);
    }

    void addFirst(Packet packet, Stage stage) {
        entries.addFirst(new Entry(packet, stage));
        count(packet, 1);
    }

    @Nullable Entry poll() {
        Entry first = entries.poll();
        if (first != null) {
            count(first.packet(), -1);
        }
        return first;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    boolean startsWithSubscribe() {
        return !entries.isEmpty() && entries.getFirst().packet() instanceof Subscribe;
    }

    /** A connection gets a third of what is free, so that some is always left for the next one. */
    boolean isFull() {
        return 3 * bytes >= Budget.LIMIT - budget.used;
    }

    /** Leaves out the messages that wait. */
    Traffic subtractFrom(Traffic read) {
        return new Traffic(
                read.messagesReceived() - publishes,
                read.bytesReceived() - payloadBytes,
                read.messagesSent(),
                read.bytesSent());
    }

    private void count(Packet packet, int sign) {
        long weight = sign * (OVERHEAD_BYTES + size(packet));
        bytes += weight;
        budget.used += weight;
        if (packet instanceof Publish publish) {
            publishes += sign;
            payloadBytes += (long) sign * publish.payload().length;
        }
    }

    private static long size(Packet packet) {
        return switch (packet) {
            case Publish publish -> PublishRateLimiter.size(publish) + publish.topic().length();
            case Subscribe subscribe ->
                    subscribe.requests().stream().mapToLong(each -> size(each.filter())).sum()
                            + size(subscribe.userProperties());
            case Unsubscribe unsubscribe ->
                    unsubscribe.filters().stream().mapToLong(HeldPackets::size).sum();
            default -> 0;
        };
    }

    private static long size(List<UserProperty> properties) {
        return properties.stream().mapToLong(each -> size(each.name()) + size(each.value())).sum();
    }

    private static long size(String text) {
        return OVERHEAD_BYTES + 2L * text.length();
    }
}
