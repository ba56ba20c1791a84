package io.rotamq.bridge.relay;

import io.rotamq.bridge.relay.Failures.Kind;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.tools.client.SlowLine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to a {@link Receiver} in order, again after a refusal or a lost connection, and
 * acknowledges each to its sender only after the receiver has. One thread.
 *
 * <p>MQTT 3 refuses a message by closing the connection. So after a lost connection the window
 * starts at one, and a message that is alone in flight at such a loss comes under {@link
 * GiveUpPolicy}. So does one that is refused with 0x83, which may be for now or for good.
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

    private static final int IMPLEMENTATION_SPECIFIC = 0x83;

    /** Not authorized; topic name invalid; too large; payload format invalid. */
    private static final Set<Integer> PERMANENT = Set.of(0x87, 0x90, 0x95, 0x99);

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
    private final Failures failures = new Failures();
    private final Deque<Transfer> waiting = new ArrayDeque<>();
    private final SequencedMap<Integer, Transfer> inFlight = new LinkedHashMap<>();

    /** To be sent again once nothing is in flight. */
    private final List<Transfer> refused = new ArrayList<>();

    private @Nullable Receiver receiver;

    /** Not null while its probe is in flight, which is then the only message. */
    private @Nullable GiveUpPolicy probing;

    /** Whether nothing may join the message that is in flight. */
    private boolean isolated;

    private boolean draining;
    private int window = Integer.MAX_VALUE;
    private int lastPacketId;
    private long lastSequence;
    private long qos0BlamedUntil = Long.MIN_VALUE;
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
        GiveUpPolicy suspicion = waiting.getFirst().suspicion;
        if (suspicion != null
                && inFlight.isEmpty()
                && (sendProbe(to, suspicion, now) || suspicion.isPostponed(now))) {
            return;
        }
        int limit = refusal() != null ? 1 : Math.min(window, to.limits().window());
        while (!waiting.isEmpty() && inFlight.size() < limit && to.isWritable()) {
            Transfer next = waiting.getFirst();
            boolean doubtful = failures.topics.isDoubtful(next.message(), now);
            if (doubtful && failures.topics.isSuspended(next, now)) {
                giveUp(waiting.remove(), "messages on its topic end the connection");
            } else if (inFlight.isEmpty() || !(doubtful || isolated)) {
                isolated = doubtful;
                send(to, waiting.remove(), now);
            } else {
                return;
            }
        }
    }

    private boolean sendProbe(Receiver to, GiveUpPolicy suspicion, long now) {
        Transfer probe = suspicion.probe(waiting, now);
        if (probe != null) {
            bytes += probe.bytes();
            isolated = true;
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
        if ((qos > 0 || isolated) && (!again || inFlight.containsKey(transfer.packetId))) {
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
            return;
        }
        to.publish(packet);
        if (qos == 0) {
            qos0BlamedUntil = now + BLAME_MILLIS;
        }
        if (qos > 0 || isolated) {
            awaitAnswer(to, transfer, qos, now);
        } else {
            deliver(transfer);
        }
    }

    private void awaitAnswer(Receiver to, Transfer transfer, int qos, long now) {
        int packetId = transfer.packetId;
        if (inFlight.isEmpty()) {
            oldestSince = now;
            oldestOvertaken = false;
        }
        inFlight.put(packetId, transfer);
        if (qos == 0) {
            to.confirm(() -> answered(packetId, 0, null));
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
        long now = clock.getAsLong();
        oldestOvertaken = !oldest;
        if (oldest) {
            oldestSince = now;
        }
        transfer.strikes = 0;
        if (probing != null) {
            probing.probed(transfer, reason == null);
            probing = null;
            finish(transfer);
        } else if (reason == null) {
            accepted(transfer, now);
        } else {
            refused(transfer, reasonCode, reason, oldest && refused.isEmpty());
        }
        send();
    }

    /** One that has overtaken a refused message follows it again, so that they end in order. */
    private void accepted(Transfer transfer, long now) {
        failures.accepted(transfer, now);
        if (refused.isEmpty()) {
            window += window < Integer.MAX_VALUE ? 1 : 0;
            deliver(transfer);
            return;
        }
        GiveUpPolicy suspicion = refused.getFirst().suspicion;
        if (suspicion != null) {
            suspicion.overtaken();
        }
        retry(transfer);
    }

    private void refused(Transfer transfer, int reasonCode, String reason, boolean first) {
        long now = clock.getAsLong();
        boolean unclear = first && reasonCode == IMPLEMENTATION_SPECIFIC;
        transfer.failures++;
        if (Objects.requireNonNull(receiver).isFinal(reasonCode)
                || (unclear && failures.failed(transfer, Kind.REFUSAL, now))) {
            giveUp(transfer, reason);
            return;
        }
        if (!unclear) {
            transfer.suspicion = null;
        }
        refusal = reason;
        refusedAt = now;
        retry(transfer);
    }

    private void retry(Transfer transfer) {
        transfer.packetId = 0;
        refused.add(transfer);
    }

    /** Since when the oldest message in flight has been the oldest. */
    public long oldestSince() {
        return oldestSince;
    }

    /** How long that message may stay unanswered; the time doubles when it is repeated. */
    public long patience(long timeoutMillis) {
        return timeoutMillis << Math.min(inFlight.firstEntry().getValue().timeouts, 4);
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
        oldest.failures++;
        boolean alone = probing != null || (receiver != null && receiver.limits().window() == 1);
        if (alone
                ? failedAlone(oldest, false)
                : oldestOvertaken && ++oldest.strikes >= MAX_STRIKES) {
            inFlight.pollFirstEntry();
            giveUp(oldest, "it was never acknowledged");
        }
        window = Integer.MAX_VALUE;
        requeue();
    }

    /** Returns whether one message is held responsible. */
    public boolean disconnected(Blame blame, String cause) {
        long now = clock.getAsLong();
        boolean alone = false;
        receiver = null;
        if (blame != Blame.NONE && now < qos0BlamedUntil) {
            failures.topics.disconnectedAfterQos0(now);
        }
        if (!inFlight.isEmpty() && !draining) {
            inFlight.firstEntry().getValue().failures++;
        }
        if (blame != Blame.NONE && !inFlight.isEmpty()) {
            Transfer oldest = inFlight.firstEntry().getValue();
            alone =
                    (window == 1 || isolated)
                            && now - oldestSince < BLAME_MILLIS + SlowLine.millis(oldest.bytes());
            if (alone && failedAlone(oldest, blame == Blame.CERTAIN)) {
                inFlight.pollFirstEntry();
                giveUp(oldest, "it ends every connection: " + cause);
            }
            window = 1;
        }
        requeue();
        return alone;
    }

    /** Returns whether to give it up. */
    private boolean failedAlone(Transfer transfer, boolean certain) {
        long now = clock.getAsLong();
        if (probing != null) {
            probing.probed(transfer, false);
            return false;
        }
        if (certain) {
            failures.topics.refused(transfer, true, true, now);
        }
        return certain || failures.failed(transfer, Kind.DISCONNECT, now);
    }

    /** Lets the suspect wait on the next connection, which meanwhile serves the other direction. */
    public void postpone(long minMillis, long maxMillis) {
        GiveUpPolicy suspicion = suspicion();
        if (suspicion != null) {
            suspicion.postpone(minMillis, maxMillis, clock.getAsLong());
        }
    }

    /** Whether it needs more of the sender's messages, to find one to probe with. */
    public boolean lacksProbe() {
        GiveUpPolicy suspicion = suspicion();
        return suspicion != null && suspicion.lacksProbe();
    }

    private @Nullable GiveUpPolicy suspicion() {
        Transfer first = first();
        return first == null ? null : first.suspicion;
    }

    /** The message that all others wait for. */
    private @Nullable Transfer first() {
        Stream<Transfer> sent = probing == null ? inFlight.values().stream() : Stream.empty();
        return Stream.concat(sent.limit(1), refused.stream())
                .min(Comparator.comparingLong(each -> each.sequence))
                .orElse(waiting.peek());
    }

    /** The topic of the message that is under suspicion; null if there is none. */
    public @Nullable TopicName suspect() {
        Transfer first = first();
        return first == null || first.suspicion == null ? null : first.message().topic();
    }

    /** A topic whose messages are given up without an attempt; null if there is none. */
    public @Nullable TopicName suspendedTopic() {
        return failures.topics.suspended(clock.getAsLong());
    }

    /** Tries all topics again, since an operator may have removed the cause. */
    public void forgetRefusals() {
        failures.topics.clear();
    }

    /** The message that has failed repeatedly, and holds up the others; null if there is none. */
    public @Nullable Transfer blocking() {
        Transfer first = first();
        return first == null || first.failures < 2 || first.original() == null ? null : first;
    }

    /** Gives up the {@link #blocking} message, and runs the action once it is kept elsewhere. */
    public void skip(Runnable done) {
        Transfer skipped = Objects.requireNonNull(blocking());
        if (!inFlight.remove(skipped.packetId, skipped) && !refused.remove(skipped)) {
            waiting.remove(skipped);
        }
        if (skipped.suspicion != null) {
            failures.topics.refused(skipped, false, true, clock.getAsLong());
        }
        restartTimeout();
        outcomes.undeliverable(
                skipped,
                "an operator has skipped it",
                () -> {
                    finish(skipped);
                    done.run();
                });
        send();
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

    public int held() {
        return waiting.size() + inFlight.size() + refused.size();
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
