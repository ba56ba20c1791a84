package io.rotamq.tools.bench.fleet;

import io.rotamq.tools.bench.load.CostMeter;
import io.rotamq.tools.bench.load.RunListener;
import io.rotamq.tools.bench.report.Figure;
import io.rotamq.tools.bench.report.FleetEvent;
import io.rotamq.tools.bench.report.FleetResult;
import io.rotamq.tools.bench.report.Interval;
import io.rotamq.tools.bench.report.Latency;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Takes a fleet through its events. The fleet runs only inside the methods of this class, on the
 * calling thread. An event starts with {@link #connect} or {@link #begin}, and ends with {@link
 * #awaitRecovery}.
 */
public final class FleetRun implements AutoCloseable {
    private static final long SECOND = 1_000_000_000;
    private static final long PROGRESS_NANOS = 2 * SECOND;
    private static final int PREPARED_PER_TURN = 200;

    private final Fleet fleet;
    private final Loop loop;
    private final FleetSettings settings;
    private final RunListener listener;
    private final List<Long> pids;
    private final List<Device> devices;
    private final Publisher publisher;
    private final Worker worker;
    private final Inspector inspector;
    private final List<FleetEvent> events = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<Interval> timeline = new ArrayList<>();
    private String event = "start";
    private long eventStarted;
    private CostMeter meter;
    private Supplier<String> activity = this::describeRecovery;
    private long nextProgress = PROGRESS_NANOS;
    private int verifications;
    private int verified;

    /** The processes are those whose CPU time is reported. */
    public FleetRun(FleetSettings settings, List<Long> pids, RunListener listener)
            throws IOException {
        this.settings = settings;
        this.pids = pids;
        this.listener = listener;
        fleet = new Fleet(settings);
        loop = fleet.loop;
        publisher = new Publisher(fleet);
        worker = new Worker(fleet);
        inspector = new Inspector(fleet);
        devices =
                IntStream.range(0, settings.devices()).mapToObj(i -> new Device(fleet, i)).toList();
        loop.prioritize(worker);
        loop.prioritize(publisher);
        meter = new CostMeter(pids);
    }

    /**
     * Connects the bystanders, and starts the devices.
     *
     * @throws IOException if no node accepts the bystanders
     */
    public void connect() throws IOException {
        for (Service bystander : List.of(worker, publisher)) {
            bystander.start(0);
            long deadline = loop.now() + settings.times().recovery().toNanos();
            await(() ->
                    bystander.isReady()
                            || bystander.hasFailedAtAllNodes()
                            || (loop.now() >= deadline && bystander.lastFailure() != null));
            if (!bystander.isReady() && !listener.stopRequested()) {
                throw new IOException(bystander.lastFailure());
            }
        }
        begin("first connect");
        start();
    }

    /** Resets the connection of every device. */
    public void cut() {
        devices.forEach(Device::cut);
    }

    /** Disconnects all clients normally, until {@link #start}. */
    public void stop() {
        loop.stopClients();
        fleet.back = 0;
    }

    /** Starts the clients that are stopped, the devices within the time of the spread. */
    public void start() {
        worker.start(0);
        publisher.start(0);
        publisher.startPublishing(0);
        long spread = settings.times().spread().toNanos();
        devices.forEach(device -> device.start(fleet.random.nextLong(spread + 1)));
    }

    /**
     * Removes the sessions and the retained statuses, for which every client connects once more.
     */
    public void cleanUp() throws IOException {
        begin("cleaning up");
        stop();
        fleet.leaving = true;
        start();
        publisher.stop();
        long deadline = loop.now() + settings.times().recovery().toNanos();
        BooleanSupplier done = () -> fleet.back == devices.size() && worker.isReady();
        await(() -> done.getAsBoolean() || loop.now() >= deadline);
        if (!done.getAsBoolean()) {
            warnings.add("some of the fleet's sessions and statuses could not be removed");
        }
    }

    /** Starts to measure an event that the caller is about to cause. */
    public void begin(String name) throws IOException {
        prepareHandshakes();
        reportTally();
        event = name;
        eventStarted = loop.now();
        meter = new CostMeter(pids);
    }

    private void prepareHandshakes() throws IOException {
        if (settings.tls() == null) {
            return;
        }
        Iterator<List<Device>> batches =
                devices.stream().gather(Gatherers.windowFixed(PREPARED_PER_TURN)).iterator();
        activity = () -> "preparing TLS handshakes";
        while (batches.hasNext() && !listener.stopRequested()) {
            for (Device device : batches.next()) {
                device.prepareNextAttempt();
            }
            turn();
        }
        activity = this::describeRecovery;
    }

    /** Runs the fleet until the condition holds, or until the run is asked to stop. */
    public void await(BooleanSupplier condition) throws IOException {
        while (!condition.getAsBoolean() && !listener.stopRequested()) {
            turn();
        }
    }

    private void turn() throws IOException {
        loop.turn();
        if (loop.now() >= nextProgress) {
            nextProgress = loop.now() + PROGRESS_NANOS;
            showProgress();
        }
    }

    /** Waits until all devices are back, and tells whether they came in time. */
    public boolean awaitRecovery() throws IOException {
        long called = loop.now();
        long deadline = called + settings.times().recovery().toNanos();
        Tally tally = fleet.tally;
        // A second of quiet shows connections that the event has ended a moment ago.
        BooleanSupplier recovered =
                () ->
                        fleet.back == devices.size()
                                && loop.now() >= Math.max(called, tally.lastReturn) + SECOND
                                && worker.isReady()
                                && publisher.isAcknowledgedUntil(
                                        Math.max(called, tally.lastReturn));
        await(() -> recovered.getAsBoolean() || loop.now() >= deadline + SECOND);
        boolean inTime = recovered.getAsBoolean();
        if (!inTime) {
            publisher.recordUnacknowledged(loop.now());
            fail(describeFailedRecovery());
        }
        long end = fleet.back == devices.size() ? tally.lastReturn : loop.now();
        FleetEvent result = summarize(tally, Math.max(0, end - eventStarted));
        events.add(result);
        listener.progress(event + ": " + result.describeRecovery(devices.size()));
        showDrops(tally.droppedByNode);
        reportTally();
        return inTime;
    }

    /** Checks a command to each device, the retained statuses, and the readings and jobs. */
    public void verify() throws IOException {
        BitSet acknowledged = fleet.data.acknowledged();
        int messages = acknowledged.cardinality();
        BitSet uncommanded = new BitSet();
        uncommanded.set(0, devices.size());
        inspector.sendCommands();
        if (!awaitNone("commands", () -> fleet.commands.missing(uncommanded).cardinality())) {
            fail(name(uncommanded) + " did not receive a command" + inspectorFailure());
        }
        for (int node = 0; node < settings.nodes().size(); node++) {
            if (!awaitStatuses(node)) {
                fail(
                        name(inspector.notOnline())
                                + " had no retained status online at "
                                + settings.nodes().get(inspector.node()).address()
                                + inspectorFailure());
            }
        }
        inspector.stop();
        if (!awaitNone("messages", () -> fleet.data.missing(acknowledged).cardinality())) {
            fail(
                    Figure.format(acknowledged.cardinality())
                            + " acknowledged readings and jobs did not reach the worker");
        }
        activity = this::describeRecovery;
        verifications++;
        verified = messages;
    }

    /** Adds an error to the result. */
    public void fail(String error) {
        errors.add(event + ": " + (listener.stopRequested() ? "interrupted; " : "") + error);
    }

    public boolean hasFailed() {
        return !errors.isEmpty();
    }

    public FleetResult result() {
        reportTally();
        return new FleetResult(
                devices.size(),
                events,
                verifications,
                verified,
                errors.stream().distinct().toList(),
                warnings,
                timeline);
    }

    @Override
    public void close() throws IOException {
        loop.close();
    }

    /** Asks again for the missing statuses, until three tries in a row have ended without one. */
    private boolean awaitStatuses(int node) throws IOException {
        IntSupplier missing = () -> inspector.notOnline().cardinality();
        Duration patience = settings.times().verification();
        inspector.readStatuses(node);
        // An attempt at a node that hangs can take longer than a try.
        Duration attempt = settings.times().connectTimeout().plus(settings.times().retryDelay());
        long deadline = loop.now() + attempt.toNanos() * settings.nodes().size();
        await(() -> inspector.isReady() || loop.now() >= deadline);
        for (int fruitless = 0; fruitless < 3; ) {
            int before = missing.getAsInt();
            if (awaitNone("statuses", missing, patience.dividedBy(3))) {
                return true;
            }
            fruitless = missing.getAsInt() < before ? 1 : fruitless + 1;
            if (fruitless < 3) {
                inspector.readMissingStatuses();
            }
        }
        return false;
    }

    private boolean awaitNone(String what, IntSupplier missing) throws IOException {
        return awaitNone(what, missing, settings.times().verification());
    }

    /** Waits until nothing is missing, as long as the number keeps falling. */
    private boolean awaitNone(String what, IntSupplier missing, Duration patience)
            throws IOException {
        activity = () -> "verifying, " + Figure.format(missing.getAsInt()) + " " + what + " to go";
        for (int left = missing.getAsInt(); left > 0; left = missing.getAsInt()) {
            int before = left;
            long deadline = loop.now() + patience.toNanos();
            await(() -> missing.getAsInt() < before || loop.now() >= deadline);
            if (missing.getAsInt() >= before) {
                return false;
            }
        }
        return true;
    }

    /** Reports what went wrong since the last call, also between events, and starts a new tally. */
    private void reportTally() {
        Tally tally = fleet.tally;
        if (!tally.lostSessions.isEmpty()) {
            fail(name(tally.lostSessions) + " came back without Session Present");
        }
        if (tally.publisherDrops > 0) {
            warnings.add(event + ": the publisher was cut off; " + publisher.lastFailure());
        }
        if (tally.workerDrops > 0) {
            warnings.add(event + ": the worker was cut off; " + worker.lastFailure());
        }
        fleet.tally = new Tally(settings.nodes().size());
    }

    private FleetEvent summarize(Tally tally, long nanos) {
        int returned = tally.returned.cardinality();
        return new FleetEvent(
                event,
                nanos / 1e9,
                fleet.back,
                returned,
                new FleetEvent.Attempts(
                        tally.attempts,
                        tally.timeouts,
                        tally.refusals,
                        tally.failures,
                        Arrays.stream(tally.droppedByNode).boxed().toList(),
                        Latency.of(tally.connectLatency)),
                new FleetEvent.Bystanders(
                        Latency.of(tally.ackLatency), tally.publisherDrops, tally.workerDrops),
                meter.per(returned));
    }

    private void showDrops(long[] byNode) {
        if (byNode.length > 1 && Arrays.stream(byNode).sum() > 0) {
            listener.progress(
                    Arrays.stream(byNode)
                            .mapToObj(Long::toString)
                            .collect(
                                    Collectors.joining(
                                            " ", event + ": devices cut off at each node: ", "")));
        }
    }

    private void showProgress() {
        Latency recent = Latency.of(fleet.tally.recentAckLatency);
        fleet.tally.recentAckLatency.reset();
        timeline.add(new Interval(loop.now() / 1e9, event, fleet.back, 0, 0, recent));
        listener.progress(
                "%4d s  %s: %s; PUBACK %s"
                        .formatted(
                                (loop.now() - eventStarted) / SECOND,
                                event,
                                activity.get(),
                                recent.samples() == 0
                                        ? "none"
                                        : "max " + Figure.format(recent.max()) + " ms"));
    }

    private String describeRecovery() {
        Tally tally = fleet.tally;
        return "%s back, %s attempts, %s timed out, %s refused, %s failed"
                .formatted(
                        Figure.format(fleet.back),
                        Figure.format(tally.attempts),
                        Figure.format(tally.timeouts),
                        Figure.format(tally.refusals),
                        Figure.format(tally.failures));
    }

    private String describeFailedRecovery() {
        if (fleet.back < devices.size()) {
            return "only %s of %s devices were back%s"
                    .formatted(
                            Figure.format(fleet.back),
                            Figure.format(devices.size()),
                            cause(fleet.tally.lastFailure));
        }
        return worker.isReady()
                ? "the publisher's jobs were not acknowledged" + cause(publisher.lastFailure())
                : "the worker was not back" + cause(worker.lastFailure());
    }

    private String inspectorFailure() {
        return inspector.isReady() ? "" : cause(inspector.lastFailure());
    }

    private static String cause(@Nullable String failure) {
        return failure == null ? "" : "; the last failure was " + failure;
    }

    private String name(BitSet numbers) {
        String first = devices.get(numbers.nextSetBit(0)).id;
        int others = numbers.cardinality() - 1;
        return others == 0 ? first : first + " and " + Figure.format(others) + " more";
    }
}
