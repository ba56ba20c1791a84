package io.rotamq.bench.fault;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.rotamq.bench.fault.history.Checker;
import io.rotamq.bench.fault.history.Event;
import io.rotamq.bench.fault.history.Impact;
import io.rotamq.bench.fault.history.Subscription;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.client.BrokerAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All clients of a run with their history, as the thread that injects the faults directs them. */
final class Clients implements AutoCloseable {
    private static final int SHOWN = 10;

    /** Per publisher, since a group's backlog may be on each publisher's node. */
    private static final int BURST = 2 * Testbed.RESIDENT_MESSAGES;

    /** Jobs that take time get a rate that their workers can keep up with. */
    private static final Duration JOB_INTERVAL = Duration.ofMillis(750);

    private static final Duration POLL = Duration.ofMillis(50);

    private final List<Subscription> subscriptions;
    private final Checker checker;
    private final PrintWriter history;
    private final ClientContext context;
    private final Duration patience;
    private final List<KeyPublisher> publishers = new ArrayList<>();
    private final Map<Subscription, List<RecordingSubscriber>> subscribers = new LinkedHashMap<>();
    private volatile @Nullable RuntimeException bug;

    Clients(
            List<BrokerAddress> nodes,
            List<Subscription> subscriptions,
            Path historyFile,
            Duration patience)
            throws IOException {
        this.subscriptions = subscriptions;
        this.patience = patience;
        checker = new Checker(subscriptions);
        history = new PrintWriter(Files.newBufferedWriter(historyFile), true);
        context =
                new ClientContext(
                        new ScheduledThreadPoolExecutor(1, new ThreadPoolExecutor.DiscardPolicy()),
                        new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()),
                        nodes,
                        this::record,
                        e -> bug = e);
    }

    /** Subscribes, then starts one publisher per topic and node, with this total rate. */
    void start(int rate) {
        subscriptions.stream()
                .filter(each -> !each.equals(FaultWorkload.REPLAY))
                .forEach(this::subscribe);
        Map<String, Integer> qosByTopic = new TreeMap<>();
        subscriptions.forEach(each -> qosByTopic.put(each.topic(), each.qos()));
        Duration interval =
                Duration.ofSeconds((long) qosByTopic.size() * nodeCount()).dividedBy(rate);
        qosByTopic.forEach((topic, qos) -> {
            Duration pace = topic.equals(FaultWorkload.JOBS) ? JOB_INTERVAL : interval;
            for (int node = 0; node < nodeCount(); node++) {
                publishers.add(new KeyPublisher(context, topic, node, qos, pace));
            }
        });
        publishers.forEach(each -> run(each::start));
        await(
                "publishing does not start",
                () ->
                        checker.mark() < publishers.size() * KeyPublisher.KEYS
                                ? List.of(checker.summary())
                                : List.of());
    }

    /** Keeps adding the events of other processes to the history. */
    void follow(Supplier<List<Event>> source) {
        context.every(POLL, () -> source.get().forEach(this::record));
    }

    /** Puts publishers on every node again, since faults drive them off. */
    void spreadPublishers() {
        run(() ->
                IntStream.range(0, publishers.size())
                        .forEach(i -> publishers.get(i).moveTo(i % nodeCount())));
    }

    /**
     * Takes some subscribers and some whole groups offline, so that queues and backlogs build up.
     */
    void disconnectSome(Random random) {
        for (List<RecordingSubscriber> members : subscribers.values()) {
            boolean all = random.nextInt(4) == 0;
            for (RecordingSubscriber member : members) {
                int nextNode = random.nextInt(nodeCount());
                if (all || random.nextInt(4) == 0) {
                    run(() -> member.goOffline(nextNode));
                }
            }
        }
    }

    /** Makes the queues of offline subscribers long enough to page, whatever the rate. */
    void burst() {
        publishers.forEach(each -> run(() -> each.burst(BURST)));
    }

    /**
     * Takes a group alone offline, and publishes so many messages for it; false if there is none.
     */
    boolean buildBacklog(Subscription group, int messages) {
        List<RecordingSubscriber> members = subscribers.get(group);
        if (members == null) {
            return false;
        }
        verify();
        members.forEach(each -> run(each::goOffline));
        publishers.stream()
                .filter(each -> each.topic.equals(group.topic()))
                .forEach(each -> run(() -> each.burst(messages / nodeCount())));
        Wait.until(
                "a backlog of " + messages,
                () -> checker.missing(group, Integer.MAX_VALUE).size() >= messages);
        return true;
    }

    /** Takes all subscribers offline until the count of messages on disk is positive. */
    void verifyPaging(LongSupplier pagedMessages) {
        subscribers.values().stream().flatMap(List::stream).forEach(each -> run(each::goOffline));
        burst();
        await(
                "queues do not page",
                () -> pagedMessages.getAsLong() > 0 ? List.of() : List.of("no node has a page"));
        verify();
    }

    /** Takes every client offline, in the middle of its exchanges. */
    void disconnectAll() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        all().forEach(each -> run(each::goOffline));
        run(() -> done.complete(null));
        done.join();
    }

    /**
     * Prepares the traffic for a backup. QoS 2 clients go offline, since a restore would undo their
     * later exchanges. So do the subscribers of what moves between stores by itself, or they would
     * get what the backup lacks. The other subscribers that are offline return, mostly at another
     * node, so that their sessions move.
     */
    void prepareForBackup() {
        publishers.stream().filter(each -> each.qos == 2).forEach(each -> run(each::goOffline));
        subscribers.forEach((subscription, members) -> {
            if (isOfflineDuringBackup(subscription)) {
                members.forEach(each -> run(each::goOffline));
            }
        });
        burst();
        // The burst's delayed messages then fall due as the backup begins.
        Wait.pause(FaultWorkload.DELAY.minusMillis(250));
        subscribers.forEach((subscription, members) -> {
            if (!isOfflineDuringBackup(subscription)) {
                members.forEach(each -> run(each::goOnline));
            }
        });
        Wait.pause(Duration.ofMillis(250));
    }

    private static boolean isOfflineDuringBackup(Subscription subscription) {
        return subscription.qos() == 2 || !FaultWorkload.prefixOf(subscription.topic()).isEmpty();
    }

    /** Starts to count what happens to the clients that are at these nodes now. */
    Impact observe(List<Integer> nodes) {
        Impact impact = new Impact(nodes);
        all().forEach(each -> run(() -> each.reportTo(impact)));
        return impact;
    }

    /** The number of acknowledgements so far. */
    int mark() {
        return checker.mark();
    }

    /** Stops expecting what was acknowledged after the mark. All clients must be offline. */
    void restoredTo(int mark) {
        record(new Event.Restored(mark));
    }

    void reconnectAll() {
        all().forEach(each -> run(each::goOnline));
    }

    /**
     * Waits until every key has had a new publish acknowledged, and all that was acknowledged until
     * then is delivered.
     *
     * @throws IllegalStateException if that takes too long or a guarantee is broken
     */
    void verify() {
        reconnectAll();
        int before = checker.mark();
        await("publishes are not acknowledged", () -> checker.stalledKeys(before));
        int mark = checker.mark();
        await(
                "acknowledged messages are missing",
                () ->
                        subscribers.keySet().stream()
                                .flatMap(each ->
                                        checker.missing(each, mark).stream()
                                                .map(message -> each.name() + " lacks " + message))
                                .toList());
    }

    /** Reads the stream from its start, if there is one. */
    void verifyReplay() {
        if (subscriptions.contains(FaultWorkload.REPLAY)) {
            subscribe(FaultWorkload.REPLAY);
            verify();
        }
    }

    String summary() {
        return checker.summary();
    }

    /** Adds a line for the reader of the history. */
    void note(String text) {
        record(new Event.Note(text));
    }

    private void record(Event event) {
        history.println(Instant.ofEpochMilli(System.currentTimeMillis()) + " " + event);
        checker.accept(event);
    }

    @Override
    public void close() {
        context.thread().shutdownNow();
        context.sockets().shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        history.close();
    }

    private void subscribe(Subscription subscription) {
        List<RecordingSubscriber> members =
                IntStream.range(0, subscription.members())
                        .mapToObj(i ->
                                new RecordingSubscriber(
                                        context,
                                        subscription,
                                        i,
                                        (subscribers.size() + i) % nodeCount()))
                        .toList();
        subscribers.put(subscription, members);
        members.forEach(each -> run(each::start));
        await(
                "clients cannot subscribe",
                () ->
                        members.stream()
                                .filter(each -> !each.isSubscribed())
                                .map(each -> each.id)
                                .toList());
    }

    /** Waits as long as the list of what is pending keeps shrinking. */
    private void await(String problem, Supplier<List<String>> pending) {
        int fewest = Integer.MAX_VALUE;
        long progressAt = 0;
        while (fewest > 0) {
            Wait.pause(POLL);
            List<String> now = pending.get();
            if (bug != null) {
                throw new IllegalStateException("a client failed", bug);
            }
            requireNone("guarantees are broken", checker.violations());
            if (now.size() < fewest) {
                fewest = now.size();
                progressAt = System.nanoTime();
            } else if (System.nanoTime() - progressAt > patience.toNanos()) {
                requireNone(problem, now);
            }
        }
    }

    private void requireNone(String problem, List<String> items) {
        if (!items.isEmpty()) {
            items.forEach(item -> note(problem + ": " + item));
            throw new IllegalStateException(
                    problem
                            + " ("
                            + items.size()
                            + "):\n  "
                            + String.join("\n  ", items.subList(0, Math.min(SHOWN, items.size()))));
        }
    }

    private Stream<FailoverClient> all() {
        return Stream.concat(
                publishers.stream(), subscribers.values().stream().flatMap(List::stream));
    }

    private void run(Runnable task) {
        context.after(Duration.ZERO, task);
    }

    private int nodeCount() {
        return context.nodes().size();
    }
}
