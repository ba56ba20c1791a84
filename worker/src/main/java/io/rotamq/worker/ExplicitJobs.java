package io.rotamq.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.worker.client.MqttConnection;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.event.Printable;
import io.rotamq.worker.ledger.Subscription;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One connection's deliveries that are settled by a publish instead of their PUBACK, in any order.
 * Their deadlines are extended for as long as the worker holds them. Thread-safe.
 */
final class ExplicitJobs {
    /** Asks for explicit settlement in a SUBSCRIBE. */
    static final Map.Entry<String, String> REQUEST = Map.entry("settle", "explicit");

    private static final String PROPERTY = "rotamq-settle";
    private static final String ERROR = "rotamq-error";
    private static final int MAX_ERROR_BYTES = 1024;
    private static final String TOPIC_PREFIX = "$SYS/settle/";
    private static final int EXTENSIONS_PER_TIMEOUT = 4;

    /** Without a deadline, an extension still tells the broker that the job is not stuck. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final Set<Job> held = ConcurrentHashMap.newKeySet();
    private final Counters counters;

    /** Null with a broker that does not offer explicit settlement. */
    private volatile @Nullable MqttConnection connection;

    /** The subscriptions that settle by PUBACK; null until every SUBACK has arrived. */
    private volatile @Nullable List<Subscription> plain;

    private volatile boolean disconnected;

    ExplicitJobs(Counters counters) {
        this.counters = counters;
    }

    /** Returns whether the broker offers explicit settlement. */
    boolean connected(MqttConnection opened) {
        if (opened.connAckProperties().contains(Map.entry(PROPERTY, "explicit"))) {
            connection = opened;
        }
        return connection != null;
    }

    void subscribed(List<Subscription> settledByPuback) {
        plain = List.copyOf(settledByPuback);
        held.forEach(Job::acknowledgeReceipt);
    }

    void disconnected() {
        disconnected = true;
    }

    /** A job that was revoked before the SUBACK may be a plain group's, and is not done. */
    void acknowledgeIfConnected(Runnable sendPuback) {
        if (!disconnected) {
            sendPuback.run();
        }
    }

    /** The topic that settles this message, if it has one. */
    @Nullable String settleTopic(Message message) {
        List<Map.Entry<String, String>> properties = message.userProperties();
        if (connection == null || properties.isEmpty()) {
            return null;
        }
        Map.Entry<String, String> last = properties.getLast();
        return last.getKey().equals(PROPERTY) && isSettleTopic(last.getValue())
                ? last.getValue()
                : null;
    }

    private static boolean isSettleTopic(String topic) {
        return topic.startsWith(TOPIC_PREFIX)
                && topic.length() <= 256
                && topic.chars().allMatch(c -> c > ' ' && c <= '~' && c != '+' && c != '#');
    }

    /**
     * Holds a job until it is settled.
     *
     * @param acknowledge sends the PUBACK; may run more than once
     */
    Acknowledger hold(
            Message message, String settleTopic, Runnable acknowledge, Runnable onSettled) {
        Job job = new Job(message, settleTopic, acknowledge, onSettled);
        held.add(job);
        job.acknowledgeReceipt();
        return job;
    }

    void extendDue() {
        long now = System.nanoTime();
        if (!disconnected) {
            held.forEach(job -> job.extendIfDue(now));
        }
    }

    private static long extensionInterval(Message message) {
        String millis = message.lastUserProperty("ack-timeout-ms").orElse("");
        try {
            return millis.isEmpty()
                    ? REPORT_NANOS
                    : TimeUnit.MILLISECONDS.toNanos(Long.parseLong(millis))
                            / EXTENSIONS_PER_TIMEOUT;
        } catch (NumberFormatException _) {
            return REPORT_NANOS; // A publisher's property, in a group without a timeout.
        }
    }

    /**
     * The start of an error, without the characters that MQTT discourages [MQTT-1.5.4]. Paho
     * refuses these, and also everything from the surrogates up, so they are escaped.
     */
    static String errorText(String error) {
        StringBuilder text = new StringBuilder();
        int bytes = 0;
        for (int i = 0; i < error.length(); i++) {
            char c = error.charAt(i);
            String part =
                    Character.isISOControl(c)
                            ? " "
                            : c >= Character.MIN_SURROGATE
                                    ? String.format("\\u%04x", (int) c)
                                    : String.valueOf(c);
            bytes += part.getBytes(UTF_8).length;
            if (bytes > MAX_ERROR_BYTES) {
                break;
            }
            text.append(part);
        }
        return text.toString();
    }

    private final class Job implements Acknowledger {
        private final String topic;
        private final String settleTopic;
        private final Runnable acknowledge;
        private final Runnable onSettled;
        private final long interval;
        private long extended = System.nanoTime();

        Job(Message message, String settleTopic, Runnable acknowledge, Runnable onSettled) {
            this.topic = message.topic();
            this.settleTopic = settleTopic;
            this.acknowledge = acknowledge;
            this.onSettled = onSettled;
            interval = extensionInterval(message);
        }

        /**
         * A plain group passes on a publisher's own property, and there a PUBACK means "done". So a
         * job that may be from one gets its PUBACK only at the end, and is never handed back.
         */
        private boolean isCertain() {
            List<Subscription> others = plain;
            return others != null && others.stream().noneMatch(other -> other.matches(topic));
        }

        void acknowledgeReceipt() {
            if (isCertain()) {
                acknowledge.run();
            }
        }

        synchronized void extendIfDue(long now) {
            if (now - extended >= interval && held.contains(this)) {
                extended = now;
                publish("extend", WorkerCounter.EXTEND, List.of());
            }
        }

        @Override
        public void done() {
            settle("done", WorkerCounter.DONE, List.of());
        }

        @Override
        public boolean awaitsSuback() {
            return plain == null && !disconnected;
        }

        @Override
        public boolean handBack(FailurePolicy policy, String reason) {
            if (!isRevoked() && !isCertain()) {
                return false;
            }
            List<Map.Entry<String, String>> error = List.of(Map.entry(ERROR, errorText(reason)));
            switch (policy) {
                case REDELIVER -> settle("retry", WorkerCounter.RETRY, error);
                case DEAD_LETTER ->
                        settle("dead " + Printable.of(reason), WorkerCounter.DEAD, error);
                case STOP_WORKER, QUARANTINE -> {
                    return false;
                }
            }
            return true;
        }

        @Override
        public boolean isRevoked() {
            return disconnected && (plain == null || isCertain());
        }

        private void settle(
                String verdict, WorkerCounter counter, List<Map.Entry<String, String>> properties) {
            acknowledge.run();
            synchronized (this) {
                held.remove(this);
                publish(verdict, counter, properties);
            }
            onSettled.run();
        }

        private void publish(
                String payload, WorkerCounter counter, List<Map.Entry<String, String>> properties) {
            if (!disconnected) {
                Objects.requireNonNull(connection)
                        .publish(settleTopic, payload.getBytes(UTF_8), properties);
                counters.of(counter).increment();
            }
        }
    }
}
