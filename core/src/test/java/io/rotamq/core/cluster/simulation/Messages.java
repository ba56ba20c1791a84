package io.rotamq.core.cluster.simulation;

import io.rotamq.core.port.Counter;
import io.rotamq.mqtt.Publish;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** All that was published, and who got it. */
final class Messages {
    /** What was published since the last quiescence. */
    private final Map<Integer, Message> all = new LinkedHashMap<>();

    private int last;

    /** What one message is. */
    static final class Message {
        final int number;
        final String topic;
        final int qos;
        final boolean retain;

        /** Where its publisher sent it; null until then. */
        @Nullable Host host;

        /** The publisher was told that it is taken. */
        boolean acknowledged;

        /** The publisher was told that it is not. */
        boolean refused;

        /** It may be published more than once, for its publisher had to repeat itself. */
        boolean repeated;

        /**
         * Its publisher has sent it on a second connection, so it has no place in the first's
         * order.
         */
        boolean resent;

        /** When the broker first got it. */
        long published;

        /** The cluster's counts at that time. */
        final Map<Counter, Long> counts = new EnumMap<>(Counter.class);

        /**
         * The generations of the sessions whose subscriptions its publisher's node knew by then.
         */
        final Map<Device, Integer> subscribers = new HashMap<>();

        /** The nodes that have had it for a group. */
        final Set<String> nodes = new HashSet<>();

        /** One of those has crashed since, or has been without its lease. */
        boolean stranded;

        /** On which its publisher sent it first. */
        @Nullable SimConnection source;

        /** Nodes that gave it to workers or key queues elsewhere. */
        final Set<String> senders = new HashSet<>();

        /** A process that took it, or sent it on, was killed since. */
        boolean crashed;

        final List<Due> dues = new ArrayList<>();
        final List<Reception> receptions = new ArrayList<>();

        Message(int number, String topic, int qos, boolean retain) {
            this.number = number;
            this.topic = topic;
            this.qos = qos;
            this.retain = retain;
        }

        /** Whether the cluster has counted such an event since the message was published. */
        boolean hasSeen(World world, Counter counter) {
            return world.total(counter) > Objects.requireNonNull(counts.get(counter));
        }

        @Override
        public String toString() {
            return "message %d/%d to %s at %s%s"
                    .formatted(number, qos, topic, host, acknowledged ? ", acknowledged" : "");
        }
    }

    /**
     * A session that is owed a message, or a group of which it is a worker.
     *
     * @param generation of the session
     */
    record Due(Device device, int generation, Device.Wanted subscription) {}

    /** A client got a message, not as a repeat. */
    static final class Reception {
        final int number;
        final Device device;
        final Host host;
        final int generation;
        final String group;
        final int qos;

        /** The broker has its acknowledgement. */
        boolean done;

        /** The process that gave it was killed since. */
        boolean crashed;

        Reception(int number, Device device, Host host, int generation, String group, int qos) {
            this.number = number;
            this.device = device;
            this.host = host;
            this.generation = generation;
            this.group = group;
            this.qos = qos;
        }

        @Override
        public String toString() {
            return "%s(%d)%s/%d%s"
                    .formatted(
                            device.id,
                            generation,
                            group.isEmpty() ? "" : " of " + group,
                            qos,
                            done ? " done" : "");
        }
    }

    Message next(String topic, int qos, boolean retain) {
        Message message = new Message(++last, topic, qos, retain);
        all.put(message.number, message);
        return message;
    }

    @Nullable Message find(int number) {
        return all.get(number);
    }

    List<Message> all() {
        return List.copyOf(all.values());
    }

    /** What is settled need not be looked at again. */
    void forget() {
        all.clear();
    }

    static byte[] payload(Message message) {
        return String.valueOf(message.number).getBytes(StandardCharsets.UTF_8);
    }

    static int number(Publish publish) {
        return publish.payload().length == 0
                ? 0
                : Integer.parseInt(new String(publish.payload(), StandardCharsets.UTF_8));
    }
}
