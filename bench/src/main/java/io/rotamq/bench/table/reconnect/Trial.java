package io.rotamq.bench.table.reconnect;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.FleetProcess;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Target;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.report.Figure;
import io.rotamq.tools.bench.report.FleetResult;
import io.rotamq.tools.client.BrokerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One fleet at one freshly started broker. It ends at the first event that fails. */
final class Trial {
    private static final int CUTS = 10;
    private static final int SOURCE_ADDRESSES = 4;
    private static final long MIN_RECOVERY_SECONDS = 60;

    private final Harness harness;
    private final Setup setup;
    private final Target broker;
    private final CpuMeter cpu;
    private final List<FleetProcess> generators = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private final List<String> liveHeaps = new ArrayList<>();
    private boolean passing = true;

    /** An event as the generators count them; null for one that the table does not show. */
    private record Step(@Nullable Event shown, double cpuSeconds) {}

    /** The live heaps are those of the fullest node in MiB, before and after each of ten cuts. */
    record Result(List<Outcome> outcomes, List<String> errors, List<String> liveHeaps) {}

    Trial(Harness harness, Setup setup, Target broker) {
        this.harness = harness;
        this.setup = setup;
        this.broker = broker;
        cpu = new CpuMeter(broker);
    }

    Result run(List<Event> events) throws IOException {
        for (int i = 0; i < events.size() && passing; i++) {
            restoreLastNode();
            if (passing) {
                cause(events.get(i));
            }
        }
        List<FleetResult> reports = new ArrayList<>();
        for (FleetProcess generator : generators) {
            reports.add(generator.finish());
        }
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            int index = i;
            Step step = steps.get(i);
            if (step.shown() != null) {
                outcomes.add(
                        new Outcome(
                                step.shown(),
                                reports.stream().map(each -> each.events().get(index)).toList(),
                                step.cpuSeconds()));
            }
        }
        List<String> errors = reports.stream().flatMap(each -> each.errors().stream()).toList();
        return new Result(outcomes, errors, liveHeaps);
    }

    private void cause(Event event) throws IOException {
        switch (event) {
            case START -> start();
            case CUT -> cut(event);
            case TEN_CUTS -> {
                readLiveHeap();
                for (int i = 1; i <= CUTS && passing; i++) {
                    cut(i == CUTS ? event : null);
                    readLiveHeap();
                }
            }
            case KILL, STOP, ROLLING_RESTART -> {
                cpu.take();
                step("begin " + event.label);
                stopNodes(event);
                send("end");
                conclude(event);
            }
        }
    }

    private void start() throws IOException {
        int devices = harness.scaled(setup.devices());
        List<String> parts = setup.parts(devices);
        List<BrokerAddress> addresses = List.of(broker.address());
        if (!broker.nodes().isEmpty()) {
            addresses = broker.nodes().stream().map(Node::address).toList();
            for (String part : parts) {
                FleetProcess.createGroup(broker.nodes().getFirst(), part);
            }
        }
        Build build = harness.build();
        // Linux shares the CPU among sessions first. Among the broker's threads, a generator
        // starves.
        BrokerLauncher launcher = build.launcher().through(List.of("setsid"));
        cpu.take();
        for (int i = 0; i < parts.size(); i++) {
            generators.add(
                    new FleetProcess(
                            build.workspace(),
                            launcher,
                            parts.get(i),
                            addresses,
                            options(i, Math.max(1, (devices + i) / parts.size())),
                            harness::progress));
        }
        conclude(Event.START);
    }

    private List<String> options(int part, int devices) {
        long seconds = Math.max(MIN_RECOVERY_SECONDS, Math.round(harness.runSeconds()));
        return Commands.of(
                "--devices=" + devices,
                "--recovery-timeout=" + seconds + "s",
                // Linux searches long for a free port once half of an address's are taken.
                IntStream.rangeClosed(1, SOURCE_ADDRESSES)
                        .mapToObj(host -> "--source-address=127.0." + (part + 1) + "." + host)
                        .toList(),
                Commands.words(Brokers.clientOptions(setup.kind()) + " " + setup.options()));
    }

    private void cut(@Nullable Event shown) throws IOException {
        cpu.take();
        send("begin " + Event.CUT.label, "cut", "end");
        conclude(shown);
    }

    private void stopNodes(Event event) throws IOException {
        if (event == Event.KILL) {
            broker.nodes().getLast().kill();
        } else if (event == Event.STOP) {
            broker.nodes().getLast().process().stop();
        } else {
            for (Node node : broker.nodes().reversed()) {
                cpu.read();
                node.process().stop();
                start(node);
            }
        }
    }

    /** Starts the node that an event has ended, and spreads the devices over all nodes again. */
    private void restoreLastNode() throws IOException {
        if (!broker.nodes().isEmpty() && !broker.nodes().getLast().process().isAlive()) {
            start(broker.nodes().getLast());
            cut(null);
        }
    }

    private void start(Node node) throws IOException {
        harness.progress("starting " + node.name());
        // It shares the cores with the fleet's return, so it gets the fleet's time too.
        Duration limit = Wait.LIMIT.plusSeconds(Math.round(harness.runSeconds()));
        node.launch();
        node.awaitReady(limit);
        ((Cluster) broker).awaitSettled(limit);
    }

    /** Waits for the devices, and verifies them once every generator's are back. */
    private void conclude(@Nullable Event shown) throws IOException {
        awaitSteps();
        double seconds = cpu.take();
        steps.add(new Step(shown, seconds));
        harness.progress("the broker used " + Figure.format(seconds) + " s of CPU");
        if (passing) {
            step("verify");
        }
    }

    private void readLiveHeap() throws IOException {
        double fullest = 0;
        for (Node node : broker.nodes()) {
            fullest = Math.max(fullest, node.jvm().liveMebibytes());
        }
        liveHeaps.add(Figure.format(fullest));
        harness.progress("live heap " + liveHeaps.getLast() + " MiB");
    }

    private void step(String step) throws IOException {
        send(step);
        awaitSteps();
    }

    private void send(String... lines) throws IOException {
        for (FleetProcess generator : generators) {
            generator.send(lines);
        }
    }

    private void awaitSteps() throws IOException {
        for (FleetProcess generator : generators) {
            passing &= generator.awaitSteps();
        }
    }
}
