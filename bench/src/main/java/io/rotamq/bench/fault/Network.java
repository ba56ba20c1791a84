package io.rotamq.bench.fault;

import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Hosts in network namespaces of their own, routed through this process's private namespace. A cut
 * silently drops all packets between two hosts, on any port. Clients reach every host throughout.
 */
final class Network {
    /** Runs a command in private network and mount namespaces, without needing root. */
    static final List<String> ISOLATE = List.of("unshare", "--net", "--mount", "--map-root-user");

    private final Workspace workspace;
    private final List<String> rules = new ArrayList<>();
    private int hosts;

    /** An IP address, and the wrapper that runs a command there. */
    record Host(String address, List<String> wrapper) {}

    Network(Workspace workspace) throws IOException {
        this.workspace = workspace;
        if (!workspace.run(Commands.words("ip -oneline address")).isBlank()) {
            throw new IllegalStateException(
                    "refusing to change a network namespace that is in use");
        }
        ip(List.of(), "link set lo up");
        Files.writeString(Path.of("/proc/sys/net/ipv4/ip_forward"), "1");
    }

    Host addHost() throws IOException {
        String link = "host" + ++hosts;
        String subnet = "10.0." + hosts + ".";
        // Holds the namespace across restarts, and ends with this process.
        Child holder =
                workspace.spawn(
                        "commands",
                        List.of("unshare", "--net", "sh", "-c", "echo created; exec cat"));
        holder.awaitOutput("created");
        List<String> wrapper = List.of("nsenter", "--net=/proc/" + holder.pid() + "/ns/net");
        ip(
                List.of(),
                "link add name " + link + " type veth peer name uplink netns " + holder.pid(),
                "address add " + subnet + "1/24 dev " + link,
                "link set dev " + link + " up");
        ip(
                wrapper,
                "link set lo up",
                "address add " + subnet + "2/24 dev uplink",
                "link set dev uplink up",
                "route add default via " + subnet + "1");
        return new Host(subnet + "2", wrapper);
    }

    void cut(Host one, Host other) throws IOException {
        drop(one, other);
        drop(other, one);
    }

    void heal() throws IOException {
        while (!rules.isEmpty()) {
            ip(List.of(), "rule delete " + rules.removeLast());
        }
    }

    private void drop(Host from, Host to) throws IOException {
        rules.add("from " + from.address() + " to " + to.address() + " blackhole");
        ip(List.of(), "rule add " + rules.getLast());
    }

    private void ip(List<String> wrapper, String... commands) throws IOException {
        for (String command : commands) {
            workspace.run(Commands.of(wrapper, "ip", Commands.words(command)));
        }
    }
}
