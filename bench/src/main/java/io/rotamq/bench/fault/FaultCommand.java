package io.rotamq.bench.fault;

import io.rotamq.bench.fault.history.Subscription;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of scripts/faults, and its loop over the rounds. */
@Command(
        name = "scripts/faults",
        sortOptions = false,
        abbreviateSynopsis = true,
        usageHelpWidth = 100,
        description =
                "Injects faults into three replicated nodes under load, and checks what clients"
                        + " saw.",
        footer = "%n--no-build, as the first argument, skips Maven.")
public final class FaultCommand implements Callable<Integer> {
    /** Fewer rounds do not repay the training of an AOT cache. */
    private static final int ROUNDS_TO_TRAIN = 8;

    private final Path root = Path.of(System.getProperty("rotamq.root", "")).toAbsolutePath();

    @Option(names = "--rounds", paramLabel = "N", description = "Default: 100.")
    private int rounds = 100;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Decides the faults, not the timing of the processes (default: random).")
    private long seed = ThreadLocalRandom.current().nextInt(1_000_000);

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "FAULT",
            description = "Default: all of ${COMPLETION-CANDIDATES}.")
    private List<Fault> faults = new ArrayList<>(List.of(Fault.values()));

    @Option(
            names = "--workloads",
            split = ",",
            paramLabel = "NAME",
            description = "Default: all of streams, plain, groups, qos2, delayed, bridges, leases.")
    private List<FaultWorkload> workloads = new ArrayList<>(List.of(FaultWorkload.values()));

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Messages per second in all (default: 80).")
    private int rate = 80;

    @Option(
            names = "--devices",
            paramLabel = "N",
            description = "The size of the fleet of rotamq bench fleet (default: 300).")
    private int fleetSize = 300;

    @Option(
            names = "--patience",
            paramLabel = "SECONDS",
            description = "Without progress, after which messages count as lost (default: 60).")
    private int patience = 60;

    @Option(
            names = "--external-etcd",
            description = "One etcd on a host of its own, instead of the nodes' children.")
    private boolean externalEtcd;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A setting of the nodes.")
    private List<String> settings = new ArrayList<>();

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description =
                    "Where to create the run's directory of logs (default: the temporary"
                            + " directory).")
    private Path parent = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--broker",
            paramLabel = "DIR",
            description = "Start the nodes from another checkout or distribution.")
    private @Nullable Path broker;

    @Option(
            names = "--plant-early-ack",
            description = "Make the nodes acknowledge before replicating. The run must then fail.")
    private boolean plantEarlyAck;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;

    @Spec private CommandSpec spec = CommandSpec.create();

    public static void main(String[] arguments) {
        System.exit(
                new CommandLine(new FaultCommand())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        if (rounds < 1 || rate < 1 || fleetSize < 1 || patience < 1) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--rounds, --rate, --devices and --patience must be at least 1");
        }
        faults.removeIf(fault -> externalEtcd && fault.needsSupervisedEtcd());
        if (faults.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "--external-etcd has no etcd children");
        }
        if (plantEarlyAck && broker != null) {
            throw new ParameterException(
                    spec.commandLine(), "--plant-early-ack cannot be combined with --broker");
        }
        try (Workspace workspace =
                        new Workspace(
                                Files.createTempDirectory(
                                        Files.createDirectories(parent), "rotamq-faults-"));
                NodeImage image = new NodeImage(workspace, root)) {
            print("seed " + seed + "; logs and history in " + workspace.directory());
            Testbed testbed =
                    new Testbed(
                            workspace,
                            broker == null ? image.build(plantEarlyAck) : BrokerLauncher.in(broker),
                            workloads,
                            settings,
                            faults,
                            externalEtcd);
            try {
                testbed.start();
                runRounds(testbed, image, workspace);
                return 0;
            } catch (IllegalStateException e) {
                print(
                        "FAILED with seed "
                                + seed
                                + ": "
                                + e.getMessage()
                                + (e.getCause() == null ? "" : "\n  " + e.getCause()));
                testbed.saveState();
                return 1;
            }
        }
    }

    private void runRounds(Testbed testbed, NodeImage image, Workspace workspace)
            throws IOException {
        try (Clients clients =
                new Clients(
                        testbed.nodes().stream().map(Node::address).toList(),
                        subscriptions(),
                        workspace.directory().resolve("history.log"),
                        Duration.ofSeconds(patience))) {
            Workers workers = new Workers(workspace, root, testbed, subscriptions());
            clients.follow(workers::read);
            clients.start(rate);
            clients.verify();
            testbed.awaitHealthy();
            if (shouldPage()) {
                clients.verifyPaging(testbed::pagedMessages);
            }
            if (broker == null && rounds >= ROUNDS_TO_TRAIN) {
                train(image, testbed, clients);
            }
            print("connecting " + fleetSize + " devices");
            Devices devices =
                    new Devices(workspace, root, testbed, fleetSize, Duration.ofSeconds(patience));
            long start = System.nanoTime();
            int number = 0;
            int withPages = 0;
            for (Round planned : Round.schedule(seed, faults, rounds)) {
                Round round = planned.aimed(testbed);
                print("round " + ++number + "/" + rounds + ": " + round.describe(testbed));
                long roundStart = System.nanoTime();
                Round.Report report = round.run(testbed, clients, devices, workers);
                withPages += report.paged() > 0 ? 1 : 0;
                print("  " + report.impact());
                print(
                        "  passed in %.1f s with %d messages paged; so far %s; about %.0f min left"
                                .formatted(
                                        Wait.secondsSince(roundStart),
                                        report.paged(),
                                        clients.summary(),
                                        Wait.secondsSince(start)
                                                / number
                                                * (rounds - number)
                                                / 60));
            }
            print("final verification");
            testbed.awaitHealthy();
            clients.verify();
            clients.verifyReplay();
            print(
                    "PASSED %d rounds: %s; %d faults hit paged queues; %s"
                            .formatted(rounds, clients.summary(), withPages, devices.finish()));
        }
    }

    private List<Subscription> subscriptions() {
        return workloads.stream()
                .distinct()
                .flatMap(each -> each.subscriptions().stream())
                .toList();
    }

    /** Streams have no queues, and --set may turn paging off or delay it. */
    private boolean shouldPage() {
        return workloads.stream()
                        .anyMatch(each ->
                                each != FaultWorkload.STREAMS && each != FaultWorkload.LEASES)
                && settings.stream().noneMatch(each -> each.startsWith("storage.queues."));
    }

    private void train(NodeImage image, Testbed testbed, Clients clients) throws IOException {
        print("training an AOT cache for the nodes");
        image.train(testbed.node(0), () -> exercise(testbed, clients));
        exercise(testbed, clients);
    }

    private static void exercise(Testbed testbed, Clients clients) {
        clients.spreadPublishers();
        clients.disconnectAll();
        clients.verify();
        testbed.awaitHealthy();
    }

    private void print(String line) {
        spec.commandLine().getOut().printf("[%tT] %s%n", System.currentTimeMillis(), line);
    }
}
