package io.rotamq.bench.process;

import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** A cluster folder, whose nodes run their own etcd and use mutual TLS. */
public record Folder(Path configuration, String token) {
    private static final Pattern TOKEN = Pattern.compile("admin token: +(\\S+)");
    private static final Pattern LAST_PEER = Pattern.compile("( +- )\\S+=\\S+\n(?! +- )");

    /** Runs {@code rotamq cluster init}; {@code peers} are NAME=HOST[:PORT]. */
    public static Folder create(Workspace workspace, BrokerLauncher launcher, List<String> peers)
            throws IOException {
        Path folder = Files.createTempDirectory(workspace.directory(), "conf-");
        String printed =
                workspace.run(
                        launcher.command(
                                "cluster",
                                "init",
                                "--peers",
                                String.join(",", peers),
                                "--output",
                                folder));
        String token = TOKEN.matcher(printed).results().findFirst().orElseThrow().group(1);
        return new Folder(folder.resolve("rotamq.yaml"), token);
    }

    /** A peer with free ports. */
    public static String onLoopback(String node) {
        return node + "=127.0.0.1:" + FreePort.takeRange(8);
    }

    /** Appends to {@code cluster.peers}. */
    public void add(String peer) throws IOException {
        Files.writeString(
                configuration,
                LAST_PEER
                        .matcher(Files.readString(configuration))
                        .replaceFirst("$0$1" + peer + "\n"));
    }

    /** Makes a node require {@link #token}, without which its admin port stays on loopback. */
    public String tokensSetting() {
        return "admin.tokens-file=" + configuration.resolveSibling("tokens");
    }

    /** With clients and the admin port in plain text and without a login, as {@link Node} needs. */
    public List<String> settingsFor(String node) {
        return List.of(
                "--config=" + configuration,
                "cluster.node=" + node,
                "tls.enabled=false",
                "security.allow-anonymous=true",
                "admin.host=127.0.0.1",
                "admin.tls.enabled=false",
                "admin.tokens-file=");
    }
}
