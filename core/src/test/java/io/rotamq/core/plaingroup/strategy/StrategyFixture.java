package io.rotamq.core.plaingroup.strategy;

import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Workers and a strategy that is asked directly, without a group around them. */
final class StrategyFixture {
    static final int PLENTY = 10_000_000;

    final Strategy strategy;
    final DispatchAttempt claim = new DispatchAttempt(Messages.of(1, 0), 7);
    private final boolean keeps;
    private final Map<String, FakeRecipient> recipients = new LinkedHashMap<>();
    private final Map<String, Candidate> workers = new LinkedHashMap<>();
    private final Map<String, Publisher> publishers = new LinkedHashMap<>();
    private volatile Roster roster = Roster.EMPTY;
    private long places;
    private long arrival;

    StrategyFixture(StrategyName strategy) {
        this(Choice.of(strategy), OfflineWorkers.SKIP);
    }

    StrategyFixture(Choice choice, OfflineWorkers offline) {
        strategy = Strategy.of(choice);
        keeps = offline == OfflineWorkers.KEEP;
    }

    Roster roster() {
        return roster;
    }

    /** Workers with room for everything. */
    StrategyFixture join(String... names) {
        for (String name : names) {
            join(name, 1);
        }
        return this;
    }

    Candidate join(String name, int qos) {
        FakeRecipient recipient = new FakeRecipient(name, PLENTY);
        Candidate worker = new FakeWorker(recipient, Grant.of(qos, false, false, 0, 1), keeps);
        recipients.put(name, recipient);
        workers.put(name, worker);
        worker.position(++places);
        replace(roster.with(worker));
        return worker;
    }

    /** So many workers, named {@code m0} and on. */
    StrategyFixture crowd(int size) {
        for (int i = 0; i < size; i++) {
            join("m" + i);
        }
        return this;
    }

    void leave(String name) {
        replace(roster.without(worker(name)));
        workers.remove(name);
    }

    void disconnect(String name) {
        recipient(name).disconnect();
        refresh(worker(name));
    }

    void reconnect(String name) {
        recipient(name).reconnect(PLENTY);
        refresh(worker(name));
    }

    void refresh(Candidate worker) {
        replace(roster.refreshed(worker));
    }

    void refresh() {
        replace(roster.refreshed());
    }

    void renew(Candidate worker, Grant grant, KeyFilter keys) {
        worker.grant(grant);
        worker.keys(keys);
        replace(roster.restamped());
    }

    /** As a group does it. */
    private void replace(Roster next) {
        strategy.rosterChanges(roster, next);
        roster = next;
    }

    void fill(String name) {
        recipient(name).window.open(0);
    }

    void relieve(String name) {
        recipient(name).window.open(PLENTY);
    }

    FakeRecipient recipient(String name) {
        return Objects.requireNonNull(recipients.get(name));
    }

    Candidate worker(String name) {
        return Objects.requireNonNull(workers.get(name));
    }

    Iterable<String> names() {
        return workers.keySet();
    }

    Publisher publisher(String clientId) {
        return publishers.computeIfAbsent(clientId, Publisher::new);
    }

    /** The worker that gets the publisher's next message; {@code -} for nobody. */
    String next(String publisher) {
        return next(publisher, "t");
    }

    String next(String publisher, String topic) {
        return next(message(1, publisher, topic, Publish.NO_PROPERTIES));
    }

    /** The workers that get the publisher's next messages. */
    String next(String publisher, int times) {
        StringBuilder names = new StringBuilder();
        for (int i = 0; i < times; i++) {
            names.append(next(publisher));
        }
        return names.toString();
    }

    String next(Message message) {
        Candidate chosen = strategy.choose(roster, message, claim.reset(message));
        return name(chosen);
    }

    private static String name(@Nullable Candidate worker) {
        return worker == null ? "-" : worker.recipient().clientId();
    }

    Message message(int qos, String publisher, String topic, byte[] properties) {
        Publish publish =
                new Publish(
                        TopicName.of(topic),
                        new byte[1],
                        qos,
                        false,
                        false,
                        qos == 0 ? 0 : 1,
                        -1,
                        properties);
        return new Message(publish, publisher(publisher), arrival++, 0);
    }

    private static final class FakeWorker extends Candidate {
        private final boolean keeps;

        FakeWorker(Recipient recipient, Grant grant, boolean keeps) {
            super(recipient, grant);
            this.keeps = keeps;
        }

        @Override
        public boolean queuesWhileOffline() {
            return keeps && recipient().isPersistent();
        }

        @Override
        public boolean isAwaitedBefore(DispatchAttempt.SourceQueue line) {
            return false;
        }
    }
}
