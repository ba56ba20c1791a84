package io.rotamq.server.cluster.folder;

import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.formats.address.Peer;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.replication.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code rotamq cluster init}. */
@Command(
        name = "init",
        description = {
            "Writes the folder from which every node of a new cluster starts.",
            "It holds the configuration, two CAs, a user and an admin token. Nothing is"
                    + " overwritten."
        })
public final class InitCommand implements Callable<Integer> {
    private final CommandContext context;

    @Option(
            names = "--peers",
            required = true,
            paramLabel = "NAME=HOST[:PORT],...",
            description =
                    "The nodes, usually three, and where they reach each other. Each uses eight"
                            + " ports from PORT (default: 7883).")
    private List<String> entries = new ArrayList<>();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "DIR",
            description = "The folder (default: ${DEFAULT-VALUE}).")
    private Path folder = Path.of("conf");

    @Option(
            names = "--hosts",
            split = ",",
            paramLabel = "HOST",
            description = "Further names by which clients connect, such as a load balancer's.")
    private List<String> hosts = new ArrayList<>();

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "Each node's data directory, absolute or relative to the folder (default:"
                            + " ../data, or "
                            + ClusterFolder.SERVICE_DATA
                            + " for a folder in /etc).")
    private @Nullable Path data;

    public InitCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        List<Peer> peers;
        try {
            peers = Peer.parseAll(String.join(",", entries));
        } catch (IllegalArgumentException e) {
            return refuse("--peers: " + e.getMessage());
        }
        if (peers.isEmpty()) {
            return refuse("--peers: expected NAME=HOST[:PORT],...");
        }
        hosts.replaceAll(host -> host.strip().toLowerCase(Locale.ROOT));
        for (String host : hosts) {
            if (!Peer.isHost(host.replaceFirst("^\\*\\.", ""))) {
                return refuse(
                        "--hosts: "
                                + ValueTypes.quoted(host)
                                + " is not a host name or an IP address");
            }
        }
        Path directory = data == null ? ClusterFolder.defaultData(folder) : data;
        if (directory.toString().isBlank()
                || directory.toString().chars().anyMatch(Character::isISOControl)) {
            return refuse("--data: expected the path of a directory");
        }
        List<String> existing = ClusterFolder.existing(folder);
        if (!existing.isEmpty()) {
            return refuse(
                    "%s already has %s, so nothing was written. To change the peers, edit cluster.peers; for another cluster, choose another --output"
                            .formatted(folder, String.join(", ", existing)));
        }
        if (peers.size() < 3) {
            context.warn("fewer than three peers do not survive the loss of one");
        }
        try {
            printNextSteps(peers, directory, ClusterFolder.create(folder, peers, hosts, directory));
            return ExitStatus.OK;
        } catch (IOException e) {
            context.printError("cannot write " + folder + ": " + FileErrors.cause(e));
            return ExitStatus.FAILED;
        }
    }

    private void printNextSteps(List<Peer> peers, Path directory, ClusterFolder.Secrets secrets) {
        Path resolved = folder.resolve(directory).normalize();
        String file = shellWord(folder.resolve(ClusterFolder.CONFIGURATION));
        boolean shared = peers.stream().map(Peer::host).distinct().count() < peers.size();
        boolean grows = hasStandaloneData(resolved);
        StringBuilder starts = new StringBuilder();
        for (int i = 0; i < peers.size(); i++) {
            String name = peers.get(i).name();
            starts.append("  rotamq start --config " + file + " --set cluster.node=" + name);
            if (shared && !(grows && i == 0)) {
                starts.append(" --data " + shellWord(Path.of(resolved + "-" + name)));
            }
            if (shared && i > 0) {
                starts.append(
                        " --set tls.port=%d --set admin.port=%d --set mqtt.port=0 --set websocket.port=0"
                                .formatted(8883 + 10 * i, 8080 + 10 * i));
            }
            starts.append('\n');
        }
        context.out()
                .print(
                        """
                        Wrote %1$s. It holds the keys of the cluster's CAs, so keep it secret.

                        These are shown only once:
                          admin token:  %2$s
                          MQTT user:    %3$s
                          password:     %4$s

                        Copy %1$s to each machine, and run there:
                        %5$s
                        Unless --data says otherwise, a node keeps its data in %8$s.

                        Then save the connection, which asks for the token and the password:
                          %6$s
                          rotamq cluster status

                        Clients connect to port 8883 of any node with TLS, and trust %7$s.
                        """
                                .formatted(
                                        folder,
                                        secrets.token(),
                                        ClusterFolder.USER,
                                        secrets.password(),
                                        starts,
                                        contextCommand(peers, shared),
                                        folder.resolve(ClusterFolder.CLIENT_CA),
                                        directory.isAbsolute()
                                                ? directory
                                                : directory + ", relative to the folder"));
        if (grows) {
            printGrowing(resolved);
        }
    }

    private void printGrowing(Path data) {
        context.out()
                .print(
                        """

                        %s has the data of a standalone broker. Stop that broker, and the node that starts with this
                        directory brings its groups, sessions, retained messages and users into the cluster. Settings,
                        and the users of a security.users-file, are not in it: copy those that you need into the folder.
                        """
                                .formatted(data));
    }

    private static boolean hasStandaloneData(Path data) {
        Path store = data.resolve("store");
        return Files.isDirectory(store) && !DataDirectory.hasReplicas(store);
    }

    private String contextCommand(List<Peer> peers, boolean shared) {
        List<String> admin = new ArrayList<>();
        List<String> brokers = new ArrayList<>();
        for (int i = 0; i < peers.size(); i++) {
            String host = peers.get(i).host();
            String name = host.contains(":") ? "[" + host + "]" : host;
            admin.add("https://" + name + ":" + (8080 + (shared ? 10 * i : 0)));
            brokers.add(name + ":" + (8883 + (shared ? 10 * i : 0)));
        }
        return """
        rotamq context add cluster --admin %s \\
              --broker %s --ca-file %s \\
              --token-file - --username %s --password-file -\
        """
                .formatted(
                        shellWord(String.join(",", admin)),
                        shellWord(String.join(",", brokers)),
                        shellWord(folder.resolve(ClusterFolder.CLIENT_CA)),
                        ClusterFolder.USER);
    }

    private static String shellWord(Object word) {
        String text = word.toString();
        return text.matches("[\\w./:,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    private int refuse(String problem) {
        context.printError(problem);
        return ExitStatus.USAGE;
    }
}
