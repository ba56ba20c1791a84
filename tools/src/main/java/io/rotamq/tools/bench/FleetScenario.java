package io.rotamq.tools.bench;

import io.rotamq.tools.bench.fleet.DeviceTls;
import io.rotamq.tools.bench.fleet.FleetRun;
import io.rotamq.tools.bench.fleet.FleetScript;
import io.rotamq.tools.bench.fleet.FleetSettings;
import io.rotamq.tools.bench.load.RunListener;
import io.rotamq.tools.bench.report.Result;
import io.rotamq.tools.client.Endpoint;
import io.rotamq.tools.client.Names;
import io.rotamq.tools.client.OptionValues;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code rotamq bench fleet}. */
@Command(
        name = "fleet",
        description = "Devices with sessions and wills that all connect at once, and retry.")
final class FleetScenario extends Scenario {
    private static final int OTHER_CLIENTS = 3;

    @Mixin private HostOptions host = new HostOptions();

    @Option(names = "--devices", paramLabel = "N", description = "Devices (default: 1000).")
    private int devices = 1_000;

    @Option(
            names = "--name",
            paramLabel = "TEXT",
            description =
                    "The start of the client identifiers and topics (default: fleet). {id} in the"
                            + " user name or password stands for the client identifier.")
    private String name = "fleet";

    @Option(
            names = "--nodes",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Further nodes. Each attempt goes to a random node.")
    private List<String> nodes = new ArrayList<>();

    @Option(names = "--same-node", description = "Keep each device to one node while that is up.")
    private boolean sameNode;

    @Option(names = "--clean", description = "Give the devices clean sessions.")
    private boolean clean;

    @Option(names = "--resume-tls", description = "Let each device resume its TLS session.")
    private boolean resumeTls;

    @Option(
            names = "--tls-version",
            paramLabel = "VERSION",
            description = "The highest that the devices offer: 1.2 or 1.3 (default: 1.3).")
    private String tlsVersion = "1.3";

    @Option(
            names = "--tls-group",
            paramLabel = "NAME",
            description =
                    "Their key exchange: secp256r1, secp384r1 or x25519 (default: secp256r1).")
    private String tlsGroup = "secp256r1";

    @Option(
            names = "--cuts",
            paramLabel = "N",
            description = "How often to reset all devices' connections (default: 0).")
    private int cuts;

    @Option(
            names = "--event",
            paramLabel = "COMMAND",
            description = "A shell command to run after the cuts, such as a restart. Repeatable.")
    private List<String> events = new ArrayList<>();

    @Option(
            names = "--stdin",
            description =
                    "Read a step from each line of standard input: " + FleetScript.STEPS + ".")
    private boolean stdin;

    @Option(names = "--keep", description = "Leave the sessions and statuses at the broker.")
    private boolean keep;

    @Option(
            names = "--spread",
            paramLabel = "TIME",
            description = "The time within which all devices start (default: 5s).")
    private String spread = "5s";

    @Option(
            names = "--connect-timeout",
            paramLabel = "TIME",
            description = "When a device gives up an attempt (default: 15s).")
    private String connectTimeout = "15s";

    @Option(
            names = "--retry-delay",
            paramLabel = "TIME",
            description = "A device retries after a fifth to all of this (default: 5s).")
    private String retryDelay = "5s";

    @Option(names = "--keep-alive", paramLabel = "TIME", description = "Keep Alive (default: 60s).")
    private String keepAlive = "60s";

    @Option(
            names = "--reading-interval",
            paramLabel = "TIME",
            description = "The time between a device's readings (default: 60s).")
    private String readingInterval = "60s";

    @Option(
            names = "--recovery-timeout",
            paramLabel = "TIME",
            description = "Fail if the devices are not all back after this long (default: 5m).")
    private String recoveryTimeout = "5m";

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "Fail if a verification makes no progress for this long (default: 30s).")
    private String timeout = "30s";

    @Override
    Result run(RunListener listener) throws IOException {
        OptionValues.within("--cuts", cuts, 0, 1_000_000);
        OptionValues.require(
                !stdin || (cuts == 0 && events.isEmpty()),
                "--stdin cannot be combined with --cuts or --event");
        try (FleetRun run = new FleetRun(settings(), host.pids(), listener)) {
            FleetScript script = new FleetScript(run, listener);
            if (stdin) {
                script.follow(System.in, out());
            } else {
                script.play(cuts, events);
            }
            if (!keep && !run.hasFailed()) {
                run.cleanUp();
            }
            return run.result();
        }
    }

    private FleetSettings settings() {
        host.requireDescriptors(OptionValues.count("--devices", devices) + OTHER_CLIENTS);
        OptionValues.require(!name.startsWith("$"), "--name must not start with $");
        List<Endpoint> endpoints = new ArrayList<>(List.of(endpoint.endpoint()));
        nodes.forEach(node -> endpoints.add(endpoint.endpoint(node)));
        Endpoint first = endpoints.getFirst();
        OptionValues.require(
                endpoints.stream().allMatch(node -> (node.tls() == null) == (first.tls() == null)),
                "either all nodes use TLS, or none");
        OptionValues.require(!resumeTls || first.tls() != null, "--resume-tls needs --tls");
        OptionValues.require(
                first.password() == null || first.username() != null,
                "a password needs --username in MQTT 3.1.1");
        return new FleetSettings(
                Names.checked("--name", name, "+#/"),
                devices,
                endpoints,
                sameNode,
                clean,
                first.tls() == null ? null : tls(),
                host.sourceAddresses(),
                times());
    }

    private DeviceTls tls() {
        OptionValues.require(
                tlsVersion.matches("1\\.[23]"),
                "--tls-version must be 1.2 or 1.3, not '" + tlsVersion + "'");
        OptionValues.require(
                tlsGroup.matches("secp256r1|secp384r1|x25519"),
                "--tls-group must be secp256r1, secp384r1 or x25519, not '" + tlsGroup + "'");
        return endpoint.tlsContext(
                (caFile, own) -> new DeviceTls(caFile, own, tlsVersion, tlsGroup, resumeTls));
    }

    private FleetSettings.Times times() {
        long keepAliveSeconds = OptionValues.keepAlive(keepAlive);
        return new FleetSettings.Times(
                OptionValues.time("--spread", spread),
                OptionValues.positiveTime("--connect-timeout", connectTimeout),
                OptionValues.positiveTime("--retry-delay", retryDelay),
                Duration.ofSeconds(
                        OptionValues.within(
                                "--keep-alive in seconds", keepAliveSeconds, 1, 0xFFFF)),
                OptionValues.positiveTime("--reading-interval", readingInterval),
                OptionValues.positiveTime("--recovery-timeout", recoveryTimeout),
                OptionValues.positiveTime("--timeout", timeout));
    }
}
