package io.rotamq.bridge;

import io.rotamq.bridge.local.BridgeState;
import io.rotamq.bridge.local.LocalNode;
import io.rotamq.bridge.relay.EchoFilter;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the remote broker's retained messages equal to this broker's where the queue does not: QoS
 * 0 is not stored, can be dropped and overtakes the queue, and the remote broker may have lost
 * state. Once the queue is drained, it sends the present message of each topic that is in doubt. On
 * the bridges' thread.
 */
final class RetainedMirror {

    private static final int BATCH = 100;
    private static final int MAX_TOPICS = 200_000;
    private static final long CONFIRM_MILLIS = 1_000;

    /** The bridge. Topics have their local names. */
    interface Owner {
        List<TopicName> retainedTopics();

        /** Completes on the bridges' thread. */
        CompletableFuture<LocalNode.Retained> read(List<TopicName> topics);

        /** Whether the topic also comes in, so that the remote broker's state may be newer. */
        boolean isTwoWay(TopicName topic);

        /** How many messages wait to be sent, apart from those in the session's queue. */
        int unsent();

        void send(Publish message);

        /** Runs the action once the remote broker has read all that was sent so far. */
        void confirm(Runnable arrived);
    }

    /** The last retained message of a topic that was passed on. */
    private static final class Sent {
        long fingerprint;
        long number;
        int unfinished;
        boolean qos0;
        boolean deletion;
        boolean twoWay;
        boolean refused;
        boolean absent;
    }

    private final Owner owner;
    private final Map<TopicName, Sent> sent = new HashMap<>();
    private final Set<TopicName> inDoubt = new LinkedHashSet<>();

    /** Deleted at QoS 0, and perhaps not there yet; no retained message is left to tell. */
    private final Set<TopicName> deletions = new LinkedHashSet<>();

    /** Two-way topics whose change at QoS 0 has to wait, for a connection or for memory. */
    private final Set<TopicName> changes = new LinkedHashSet<>();

    // Written at QoS 0, and of a kind that the next connection would not send by itself.
    private Set<TopicName> unconfirmed = new HashSet<>();
    private Set<TopicName> confirming = Set.of();

    private long messages;
    private long confirmAt;
    private boolean connected;
    private boolean running;
    private boolean reading;
    private boolean drained;
    private boolean allInDoubt;

    RetainedMirror(Owner owner, BridgeState stored) {
        this.owner = owner;
        deletions.addAll(stored.deletions());
        changes.addAll(stored.changes());
        inDoubt.addAll(deletions);
        inDoubt.addAll(changes);
    }

    /** Notes a retained message that is passed on, and returns what to run when it is finished. */
    Runnable track(Publish message, Runnable acknowledge) {
        TopicName topic = message.topic();
        if (sent.size() >= MAX_TOPICS && messages % MAX_TOPICS == 0) {
            sent.values().removeIf(each -> each.unfinished == 0);
        }
        Sent last = sent.computeIfAbsent(topic, _ -> new Sent());
        if (message.qos() == 0) {
            noteDeletion(message);
        } else if (last.qos0) {
            // That one may have overtaken this one in the queue.
            inDoubt.add(topic);
            if (last.deletion) {
                deletions.add(topic);
            }
        }
        last.fingerprint = EchoFilter.fingerprint(message);
        last.number = ++messages;
        last.qos0 = message.qos() == 0;
        last.deletion = message.payload().length == 0;
        last.twoWay = owner.isTwoWay(topic);
        last.refused = false;
        last.absent = false;
        last.unfinished++;
        if (last.qos0 && !connected) {
            noteChange(topic);
        }
        return () -> {
            last.unfinished--;
            if (last.qos0 && (last.deletion || last.twoWay) && !last.refused) {
                unconfirmed.add(topic);
                if (last.unfinished == 0 && !inDoubt.contains(topic)) {
                    changes.remove(topic);
                }
            }
            acknowledge.run();
        };
    }

    private void noteDeletion(Publish message) {
        if (message.payload().length > 0) {
            deletions.remove(message.topic());
        } else if (deletions.size() < MAX_TOPICS) {
            deletions.add(message.topic());
        }
    }

    private void noteChange(TopicName topic) {
        if (changes.size() < MAX_TOPICS && owner.isTwoWay(topic)) {
            changes.add(topic);
        }
    }

    /** A retained QoS 0 message was not passed on. */
    void dropped(Publish message) {
        noteDeletion(message);
        noteChange(message.topic());
        doubt(message.topic());
    }

    /** Such messages may have been dropped before they came to the bridge. */
    void missed() {
        allInDoubt = true;
    }

    /** Sending it after each connect could end each connection. */
    void refused(TopicName topic) {
        Sent last = sent.get(topic);
        if (last != null) {
            last.refused = true;
        }
        deletions.remove(topic);
        changes.remove(topic);
    }

    /** The remote broker lacks the message of a two-way topic that was published here. */
    void restore(TopicName topic) {
        Sent last = sent.computeIfAbsent(topic, _ -> new Sent());
        if (!last.refused) {
            last.absent = true;
            doubt(topic);
        }
    }

    private void doubt(TopicName topic) {
        Sent last = sent.get(topic);
        if (last != null) {
            last.fingerprint = 0;
        }
        inDoubt.add(topic);
    }

    /**
     * @param resend false if the session replays its retained messages anyway
     */
    void connected(boolean resend) {
        connected = true;
        drained = false;
        allInDoubt |= resend;
        sent.values().removeIf(each -> each.unfinished == 0 && !each.twoWay && !each.refused);
    }

    /** Begins to send on this connection. */
    void resume() {
        running = connected;
    }

    void disconnected() {
        connected = false;
        running = false;
        unconfirmed.addAll(confirming);
        unconfirmed.forEach(this::doubt);
        unconfirmed.forEach(this::noteChange);
        sent.forEach((topic, last) -> {
            if (last.qos0 && last.unfinished > 0) {
                noteChange(topic);
            }
        });
        unconfirmed = new HashSet<>();
        confirming = Set.of();
    }

    void tick(long now) {
        if (connected && !unconfirmed.isEmpty() && confirming.isEmpty() && now >= confirmAt) {
            confirmAt = now + CONFIRM_MILLIS;
            confirming = unconfirmed;
            unconfirmed = new HashSet<>();
            owner.confirm(this::confirmed);
        }
        readNext();
    }

    private void confirmed() {
        for (TopicName topic : confirming) {
            if (!willRetain(topic) && !unconfirmed.contains(topic) && !inDoubt.contains(topic)) {
                deletions.remove(topic);
            }
        }
        confirming = Set.of();
    }

    private void readNext() {
        if (!running || reading || isSettled() || owner.unsent() >= BATCH) {
            return;
        }
        if (allInDoubt) {
            allInDoubt = false;
            inDoubt.addAll(owner.retainedTopics());
        }
        List<TopicName> topics = inDoubt.stream().limit(BATCH).toList();
        long before = messages;
        reading = true;
        var _ = owner.read(topics).thenAccept(found -> compare(topics, found, before));
    }

    private void compare(List<TopicName> topics, LocalNode.Retained found, long before) {
        reading = false;
        drained = found.drained();
        if (!running || !drained) {
            return;
        }
        int resolved = 0;
        for (TopicName topic : topics) {
            Sent last = sent.get(topic);
            inDoubt.remove(topic);
            if (last != null && last.number > before) {
                inDoubt.add(topic); // what was read may be older than that
            } else {
                resolve(topic, found.messages().get(topic));
                resolved++;
            }
        }
        if (resolved == BATCH) {
            readNext();
        }
    }

    private void resolve(TopicName topic, @Nullable Publish present) {
        Sent last = sent.get(topic);
        changes.remove(topic);
        if (present == null || !isNeeded(present, last)) {
            if (!willRetain(topic) && !unconfirmed.contains(topic) && !confirming.contains(topic)) {
                deletions.remove(topic);
            }
            return;
        }
        if (present.qos() > 0) {
            deletions.remove(topic);
        }
        if (last != null) {
            last.qos0 = false; // the queue is empty, so nothing was overtaken
        }
        owner.send(present);
    }

    private boolean isNeeded(Publish present, @Nullable Sent last) {
        if (last != null && last.fingerprint == EchoFilter.fingerprint(present)) {
            return false;
        }
        if (present.payload().length == 0) {
            return deletions.contains(present.topic());
        }
        // With QoS 1 it has crossed, so a difference is a later change at the remote broker.
        return present.qos() == 0
                || !owner.isTwoWay(present.topic())
                || (last != null && last.absent);
    }

    /** Whether the queue has been drained on this connection, and no topic is in doubt. */
    boolean isSettled() {
        return drained && !allInDoubt && inDoubt.isEmpty();
    }

    /** Whether a change made here will replace what the remote broker retains on this topic. */
    boolean willReplace(TopicName topic) {
        return willRetain(topic)
                || changes.contains(topic)
                || (deletions.contains(topic) && inDoubt.contains(topic));
    }

    /** Whether a retained message of this topic has yet to be accepted by the remote broker. */
    private boolean willRetain(TopicName topic) {
        Sent last = sent.get(topic);
        return last != null && last.unfinished > 0;
    }

    /** The oldest first. */
    Set<TopicName> deletions() {
        return deletions;
    }

    /** The oldest first. */
    Set<TopicName> changes() {
        return changes;
    }
}
