package io.rotamq.bench.fault;

import io.rotamq.bench.process.FleetProcess;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import io.rotamq.tools.bench.report.FleetEvent;
import io.rotamq.tools.bench.report.FleetResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The fleet of {@code rotamq bench fleet}, which stays through all rounds and logs to fleet.log. A
 * failed check throws IllegalStateException.
 */
final class Devices {
    static final String NAME = "fleet";

    /** Quicker than ordinary devices, since a fault lasts for seconds. */
    private static final String PACE =
            "--spread 1s --retry-delay 2s --connect-timeout 10s --keep-alive 10s"
                    + " --reading-interval 10s";

    private static final String CUT_OFF = ": devices cut off at each node: ";

    private final FleetProcess fleet;

    /** By node, in the current round. Empty if there were none. */
    private List<String> cutOff = List.of();

    /** Connects and verifies the fleet. */
    Devices(Workspace workspace, Path root, Testbed testbed, int count, Duration patience)
            throws IOException {
        Wait.until(
                "the fleet's group",
                () -> {
                    FleetProcess.createGroup(testbed.node(0), NAME);
                    return true;
                });
        fleet =
                new FleetProcess(
                        workspace,
                        BrokerLauncher.ofClasses(root, Commands.classPath()),
                        NAME,
                        testbed.nodes().stream().map(Node::address).toList(),
                        Commands.of(
                                Commands.words(PACE),
                                "--devices=" + count,
                                "--timeout=" + patience.toSeconds() + "s",
                                "--recovery-timeout=" + 2 * patience.toSeconds() + "s"),
                        this::readProgress);
        take();
        take("verify");
    }

    /** The devices stay away from a fault that would undo their writes, until {@link #resume}. */
    void begin(Fault fault) throws IOException {
        take("begin " + fault);
        cutOff = List.of();
        if (fault.losesLatestWrites()) {
            take("stop");
        }
    }

    /** Resets all connections, so that the wills are due and the devices reconnect at once. */
    void cut() throws IOException {
        fleet.send("cut");
    }

    void resume() throws IOException {
        fleet.send("start");
    }

    /**
     * Checks that every device is back with its session, is online and gets a command, and that no
     * acknowledged reading is lost.
     */
    void verify() throws IOException {
        take("end");
        take("verify");
    }

    /** The connections that these nodes ended in the round that was last verified. */
    long cutOffAt(List<Integer> nodes) {
        return cutOff.isEmpty()
                ? 0
                : nodes.stream().map(cutOff::get).mapToLong(Long::parseLong).sum();
    }

    /** Ends the fleet, and returns a summary. */
    String finish() throws IOException {
        FleetResult result = fleet.finish();
        if (!result.errors().isEmpty()) {
            throw broken(result.errors());
        }
        return "%d devices came back %d times, with %d readings and jobs"
                .formatted(
                        result.devices(),
                        result.events().stream().skip(1).mapToLong(FleetEvent::returned).sum(),
                        result.acknowledged());
    }

    private void readProgress(String line) {
        int at = line.indexOf(CUT_OFF);
        if (at >= 0) {
            cutOff = Commands.words(line.substring(at + CUT_OFF.length()));
        }
    }

    private void take(String... steps) throws IOException {
        fleet.send(steps);
        if (!fleet.awaitSteps()) {
            throw broken(fleet.finish().errors());
        }
    }

    private static IllegalStateException broken(List<String> errors) {
        return new IllegalStateException("the fleet failed:\n  " + String.join("\n  ", errors));
    }
}
