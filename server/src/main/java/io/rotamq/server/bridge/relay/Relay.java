package io.rotamq.server.bridge.relay;

import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to a {@link Receiver} in order, again after a refusal or a lost connection, and
 * acknowledges each to its sender only after the receiver has. One thread.
 *
 * <p>MQTT 3 refuses a message by closing the connection. So after a lost connection the window
 * starts at one, and a message that is alone in flight at such a loss comes under {@link
 * Suspicion}.
 */
public final class Relay {

    /** Higher packet identifiers are left to the connection's other requests. */
    public static final int LAST_PACKET_ID = 65_000;

    static final int MAX_STRIKES = 3;
    static final long RETRY_MILLIS = 250;

    /** So long after a refusal, one message is sent at a time, and none can overtake another. */
    static final long CAUTION_MILLIS = 10_000;

    /** A connection that outlives a message by more than this was not closed because of it. */
    private static final long BLAME_MILLIS = 5_000;

    /**
     * Valid but unwanted; not authorized; topic name invalid; too large; payload format invalid.
     */
    private static final Set<Integer> PERMANENT = Set.of(0x83, 0x87, 0x90, 0x95, 0x99);

    /** What becomes of transfers. */
    public interface Outcomes {
        void delivered(Transfer transfer);

        void expired(Transfer transfer);

        /** The receiver will never take it. Run {@code done} once it is kept elsewhere. */
        void undeliverable(Transfer transfer, String why, Runnable done);
    }

    /** How far the end of a connection is the fault of a message that was alone in flight. */
    public enum Blame {
        NONE,
        POSSIBLE,
        CERTAIN
    }

    private final LongSupplier clock;
    private final Outcomes outcomes;
    private final Deque<Transfer> waiting = new ArrayDeque<>();
    private final SequencedMap<Integer, Transfer> inFlight = new LinkedHashMap<>();

    /** To be sent again once nothing is in flight. */
    private final List<Transfer> refused = new ArrayList<>();

    private @Nullable Receiver receiver;

    /** Not null while its probe is in flight, which is then the only message. */
    private @Nullable Suspicion probing;

    private boolean draining;
    private int window = Integer.MAX_VALUE;
    private int lastPacketId;
    private long lastSequence;
    private long largestAccepted;
    private long bytes;
    private @Nullable String refusal;
    private long refusedAt;

    /** Since when the oldest message in flight has been the oldest. */
    private long oldestSince;

    private boolean oldestOvertaken;

    /**
     * @param clock monotonic milliseconds
     */
    public Relay(LongSupplier clock, Outcomes outcomes) {
        this.clock = clock;
        this.outcomes = outcomes;
    }

    /** Whether a reason code says that repeating the message cannot help. */
    public static boolean isPermanent(int reasonCode) {
        return PERMANENT.contains(reasonCode);
    }

    public void add(Transfer transfer) {
        bytes += Transfer.bytes(transfer.message());
        transfer.sequence = ++lastSequence;
        waiting.add(transfer);
        send();
    }

    /** Gives up a message without trying it. */
    public void reject(Transfer transfer, String why) {
        bytes += Transfer.bytes(transfer.message());
        giveUp(transfer, why);
    }

    public void connected(Receiver to) {
        receiver = to;
        draining = false;
        send();
    }

    /** Sends nothing more on this connection. */
    public void drain() {
        draining = true;
    }

    /** Sends what the window allows. Call when the receiver is writable again, and periodically. */
    public void send() {
        Receiver to = receiver;
        if (to == null || draining || probing != null || (waiting.isEmpty() && refused.isEmpty())) {
            return;
        }
        long now = clock.getAsLong();
        if (!refused.isEmpty()) {
            if (!inFlight.isEmpty() || now - refusedAt < RETRY_MILLIS) {
                return;
            }
            requeue();
        }
        if (inFlight.isEmpty() && sendProbe(to, now)) {
            return;
        }
        int limit = refusal() != null ? 1 : Math.min(window, to.limits().window());
        while (!waiting.isEmpty() && inFlight.size() < limit && to.isWritable()) {
            send(to, waiting.remove(), now);
        }
    }

    private boolean sendProbe(Receiver to, long now) {
        Suspicion suspicion = waiting.getFirst().suspicion;
        Transfer probe = suspicion == null ? null : suspicion.probe(waiting, now);
        if (probe != null) {
            bytes += probe.bytes();
            send(to, probe.copy(), now);
            probing = inFlight.isEmpty() ? null : suspicion;
        }
        return probing != null;
    }

    private void send(Receiver to, Transfer transfer, long now) {
        Publish message = transfer.message();
        long expiry = transfer.remainingExpiry(now);
        if (expiry == 0 && message.messageExpiry() > 0) {
            outcomes.expired(transfer);
            finish(transfer);
            return;
        }
        int qos = Math.min(message.qos(), to.limits().maximumQos());
        boolean again = qos > 0 && transfer.packetId != 0;
        if (qos > 0 && (!again || inFlight.containsKey(transfer.packetId))) {
            transfer.packetId = nextPacketId();
        }
        Publish packet =
                new Publish(
                        message.topic(),
                        message.payload(),
                        qos,
                        message.retain() && to.limits().retain(),
                        again,
                        qos == 0 ? 0 : transfer.packetId,
                        expiry,
                        message.properties());
        String obstacle = to.obstacle(packet);
        if (obstacle != null) {
            giveUp(transfer, obstacle);
        } else if (qos == 0) {
            to.publish(packet);
            deliver(transfer);
        } else {
            if (inFlight.isEmpty()) {
                oldestSince = now;
                oldestOvertaken = false;
            }
            inFlight.put(transfer.packetId, transfer);
            to.publish(packet);
        }
    }

    private int nextPacketId() {
        do {
            lastPacketId = lastPacketId % LAST_PACKET_ID + 1;
        } while (inFlight.containsKey(lastPacketId));
        return lastPacketId;
    }

    /**
     * Takes a PUBACK.
     *
     * @param reason the refusal for an operator; null if the message was accepted
     */
    public void answered(int packetId, int reasonCode, @Nullable String reason) {
        boolean oldest = !inFlight.isEmpty() && inFlight.firstEntry().getKey() == packetId;
        Transfer transfer = inFlight.remove(packetId);
        if (transfer == null) {
            return;
        }
        oldestOvertaken = !oldest;
        if (oldest) {
            oldestSince = clock.getAsLong();
        }
        transfer.strikes = 0;
        if (probing != null) {
            probing.probed(transfer, reason == null);
            probing = null;
            finish(transfer);
        } else if (reason == null) {
            accepted(transfer);
        } else if (isPermanent(reasonCode)) {
            giveUp(transfer, reason);
        } else {
            refusal = reason;
            refusedAt = clock.getAsLong();
            retry(transfer);
        }
        send();
    }

    /** One that has overtaken a refused message follows it again, so that they end in order. */
    private void accepted(Transfer transfer) {
        largestAccepted = Math.max(largestAccepted, transfer.bytes());
        if (!refused.isEmpty()) {
            retry(transfer);
        } else {
            window += window < Integer.MAX_VALUE ? 1 : 0;
            deliver(transfer);
        }
    }

    private void retry(Transfer transfer) {
        transfer.packetId = 0;
        transfer.suspicion = null;
        refused.add(transfer);
    }

    /** Whether a message is unanswered for so long; the time doubles when it is repeated. */
    public boolean isOverdue(long timeoutMillis) {
        return !inFlight.isEmpty()
                && clock.getAsLong() - oldestSince
                        > timeoutMillis << Math.min(inFlight.firstEntry().getValue().timeouts, 4);
    }

    /** The receiver's answers could not be read until now. */
    public void restartTimeout() {
        oldestSince = clock.getAsLong();
    }

    /**
     * Call before closing the connection for that reason. A receiver that answers nothing may only
     * be slow, so a message is blamed if later ones were answered, and suspected if none could be
     * sent.
     */
    public void timedOut() {
        Transfer oldest = inFlight.firstEntry().getValue();
        oldest.timeouts++;
        boolean alone = probing != null || (receiver != null && receiver.limits().window() == 1);
        if (alone ? failedAlone(oldest) : oldestOvertaken && ++oldest.strikes >= MAX_STRIKES) {
            inFlight.pollFirstEntry();
            giveUp(oldest, "it was never acknowledged");
        }
        window = Integer.MAX_VALUE;
        requeue();
    }

    public void disconnected(Blame blame, String cause) {
        receiver = null;
        if (blame != Blame.NONE && !inFlight.isEmpty()) {
            Transfer oldest = inFlight.firstEntry().getValue();
            boolean alone = window == 1 && clock.getAsLong() - oldestSince < BLAME_MILLIS;
            if (alone && (failedAlone(oldest) || (blame == Blame.CERTAIN && probing == null))) {
                inFlight.pollFirstEntry();
                giveUp(oldest, "it ends every connection: " + cause);
            }
            window = 1;
        }
        requeue();
    }

    /** Returns whether to give it up. */
    private boolean failedAlone(Transfer transfer) {
        if (probing != null) {
            probing.probed(transfer, false);
            return false;
        }
        transfer.strikes++;
        if (transfer.suspicion == null) {
            transfer.suspicion = new Suspicion(transfer, largestAccepted, clock.getAsLong());
        }
        return transfer.suspicion.failed();
    }

    /** The topic of the message that failed connections hold up; null if there is none. */
    public @Nullable TopicName suspect() {
        Transfer next =
                probing == null && !inFlight.isEmpty()
                        ? inFlight.firstEntry().getValue()
                        : waiting.peek();
        return next == null || next.suspicion == null ? null : next.message().topic();
    }

    private void requeue() {
        if (probing != null) {
            probing = null;
            finish(inFlight.pollFirstEntry().getValue());
        }
        refused.addAll(inFlight.values());
        refused.sort(Comparator.comparingLong(each -> each.sequence));
        refused.reversed().forEach(waiting::addFirst);
        inFlight.clear();
        refused.clear();
    }

    /** Removes unsent messages without acknowledging them, and returns them. */
    public List<Transfer> remove(Predicate<Transfer> which) {
        List<Transfer> removed = waiting.stream().filter(which).toList();
        waiting.removeIf(which);
        removed.forEach(each -> bytes -= Transfer.bytes(each.message()));
        return removed;
    }

    /** Whether a retained message of this topic is still to be sent. */
    public boolean willRetain(TopicName topic) {
        return waiting.stream()
                .anyMatch(each -> each.message().retain() && each.message().topic().equals(topic));
    }

    /** Why the receiver has recently refused a message for the time being; null if it has not. */
    public @Nullable String refusal() {
        if (refusal != null && clock.getAsLong() - refusedAt > CAUTION_MILLIS) {
            refusal = null;
        }
        return refusal;
    }

    public int inFlight() {
        return inFlight.size();
    }

    /** Of all messages that it has not acknowledged. */
    public long bytes() {
        return bytes;
    }

    private void deliver(Transfer transfer) {
        outcomes.delivered(transfer);
        finish(transfer);
    }

    private void giveUp(Transfer transfer, String why) {
        outcomes.undeliverable(transfer, why, () -> finish(transfer));
    }

    private void finish(Transfer transfer) {
        bytes -= Transfer.bytes(transfer.message());
        transfer.acknowledge();
    }
}
