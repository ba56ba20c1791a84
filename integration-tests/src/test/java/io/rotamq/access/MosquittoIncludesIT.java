package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.server.Broker;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The import gives options to the same listeners as a real Mosquitto, across included files. In the
 * samples, ; ends a line and {@code listener} gets a free loopback port.
 */
@Timeout(600)
class MosquittoIncludesIT {
    private static final String MAIN = "mosquitto.conf";
    private static final String PER_LISTENER = "per_listener_settings true;";
    private static final List<String> INCLUDED =
            List.of("a", "A", "B", "_", "10", "9", "a-b", "ab", "é", "Ö", ".hidden");

    @TempDir Path directory;
    private int cases;

    /** What the imported listener allows, in each broker. */
    private record Grants(List<String> mosquitto, List<String> rotamq) {}

    @BeforeEach
    void writeAccessFiles() throws Exception {
        Files.writeString(directory.resolve("acl"), "topic open\nuser ann\ntopic open\n");
        Path file = Files.writeString(directory.resolve("passwd"), "ann:pw\n");
        assertThat(new ProcessBuilder("mosquitto_passwd", "-U", file.toString()).start().waitFor())
                .isZero();
    }

    @Test
    void anIncludedFileDoesNotOpenTheListenerOfTheMainFile() throws Exception {
        assertSame(
                Map.of(
                        MAIN,
                        PER_LISTENER + "listener;password_file ../passwd;include_dir d",
                        "d/a.conf",
                        "allow_anonymous true"),
                "ann open",
                "ann secret");
    }

    @Test
    void theMainFileDoesNotOpenTheListenerOfAnIncludedFile() throws Exception {
        assertSame(
                Map.of(
                        MAIN,
                        PER_LISTENER + "include_dir d;allow_anonymous true",
                        "d/a.conf",
                        "listener;password_file ../passwd"),
                "ann open",
                "ann secret");
    }

    @Test
    void anIncludedFileDoesNotReplaceTheAclOfAnEarlierOne() throws Exception {
        Files.writeString(directory.resolve("everything"), "user ann\ntopic #\n");

        assertSame(
                Map.of(
                        MAIN,
                        PER_LISTENER + "include_dir d",
                        "d/a.conf",
                        "listener;password_file ../passwd;acl_file ../acl",
                        "d/b.conf",
                        "acl_file ../everything"),
                "ann open");
    }

    @Test
    void afterAnIncludeTheMainFileContinuesWithItsOwnListener() throws Exception {
        assertSame(
                Map.of(
                        MAIN,
                        PER_LISTENER
                                + "listener;password_file ../passwd;include_dir d;acl_file ../acl",
                        "d/a.conf",
                        "allow_anonymous true"),
                "ann open");
    }

    @Test
    void theLastIncludedFileWinsInMosquittosOrder() throws Exception {
        assertSame(
                Map.of(
                        MAIN,
                        "listener;password_file ../passwd;include_dir d",
                        "d/Ö.conf",
                        "allow_anonymous true",
                        "d/é.conf",
                        "allow_anonymous false",
                        "d/z.conf",
                        "allow_anonymous true"),
                "ann open",
                "ann secret");
    }

    @Test
    void seededLayoutsNeverWidenAccess() throws Exception {
        for (int seed = 0; seed < (Boolean.getBoolean("rotamq.full") ? 100 : 6); seed++) {
            Map<String, String> files = randomLayout(new Random(seed));

            Grants grants = observe(files);

            assertThat(grants.rotamq()).as("%s", files).isSubsetOf(grants.mosquitto());
            // Without a password file, only Mosquitto believes a user name.
            assertThat(anonymous(grants.rotamq()))
                    .as("%s", files)
                    .isEqualTo(anonymous(grants.mosquitto()));
        }
    }

    private static List<String> anonymous(List<String> grants) {
        return grants.stream().filter(grant -> grant.startsWith("anonymous")).toList();
    }

    /**
     * Mosquitto refuses a repeated file option, and a password file would make it open its default
     * listener on port 1883. So each such option comes once, and a password file with a listener.
     */
    private static Map<String, String> randomLayout(Random random) {
        List<String> names = new ArrayList<>(INCLUDED);
        Collections.shuffle(names, random);
        List<List<String>> files = Stream.<List<String>>generate(ArrayList::new).limit(4).toList();
        List<String> lines =
                new ArrayList<>(List.of("listener;password_file ../passwd", "acl_file ../acl"));
        random.ints(2, 0, 3).filter(n -> n == 0).forEach(_ -> lines.add("listener"));
        random.ints(4, 0, 3).forEach(n -> lines.add("allow_anonymous " + (n > 0)));
        Collections.shuffle(lines, random);
        lines.forEach(line -> files.get(random.nextInt(files.size())).add(line));
        List<String> main = files.getFirst();
        // Between a listener and its options, an include with listeners has an undefined result.
        int[] places =
                IntStream.rangeClosed(0, main.size())
                        .filter(i -> i == main.size() || !continuesListener(main, i))
                        .toArray();
        main.add(places[random.nextInt(places.length)], "include_dir d");

        Map<String, String> layout = new LinkedHashMap<>();
        layout.put(MAIN, (random.nextInt(4) > 0 ? PER_LISTENER : "") + String.join(";", main));
        for (int i = 1; i < files.size(); i++) {
            layout.put("d/" + names.get(i) + ".conf", String.join(";", files.get(i)));
        }
        return layout;
    }

    private static boolean continuesListener(List<String> lines, int index) {
        return !lines.get(index).startsWith("listener")
                && lines.stream().limit(index).anyMatch(line -> line.startsWith("listener"));
    }

    private void assertSame(Map<String, String> files, String... expected) throws Exception {
        Grants grants = observe(files);

        assertThat(grants.mosquitto()).containsExactly(expected);
        assertThat(grants.rotamq()).containsExactly(expected);
    }

    private Grants observe(Map<String, String> files) throws Exception {
        Path home = Files.createDirectories(directory.resolve("case" + cases++ + "/d")).getParent();
        for (Map.Entry<String, String> file : files.entrySet()) {
            StringBuilder text = new StringBuilder(file.getKey().equals(MAIN) ? "user root\n" : "");
            for (String line : file.getValue().split(";", -1)) {
                text.append(line);
                if (line.equals("listener")) {
                    text.append(' ').append(FreePort.take()).append(" 127.0.0.1");
                }
                text.append('\n');
            }
            Files.writeString(home.resolve(file.getKey()), text);
        }
        Cli.output("import", "mosquitto", home.resolve(MAIN).toString(), "-o", home.toString());
        Path yaml = home.resolve("rotamq.yaml");
        int port =
                ConfigurationReader.read(yaml, Map.of(), List.of()).lines().stream()
                        .filter(line -> line.key().equals("mqtt.port"))
                        .mapToInt(line -> Integer.parseInt(line.value()))
                        .findFirst()
                        .orElseThrow();
        List<String> mosquitto;
        try (var _ = SystemServer.start(home, port, "mosquitto", "-c", MAIN)) {
            mosquitto = grants(port);
        }
        List<Assignment> local =
                Stream.of("mqtt.port=0", "node.shards=1", "storage.enabled=false")
                        .map(Assignment::set)
                        .toList();
        Broker broker =
                Broker.start(ConfigurationReader.read(yaml, Map.of(), local).configuration());
        try {
            return new Grants(mosquitto, grants(broker.endpoints().getFirst().port()));
        } finally {
            broker.stop();
        }
    }

    /** Who can publish to which topic. */
    private static List<String> grants(int port) {
        Map<String, ConnectPacket> logins = new LinkedHashMap<>();
        logins.put("anonymous", ConnectPacket.v5("c"));
        logins.put("ann", ConnectPacket.v5("c").credentials("ann", "pw"));
        logins.put("impostor", ConnectPacket.v5("c").credentials("ann", "wrong"));
        List<String> grants = new ArrayList<>();
        logins.forEach((name, connect) -> {
            try (RawClient client = RawClient.connect(port)) {
                if (client.tryConnect(connect).code() == 0) {
                    Stream.of("open", "secret")
                            .filter(topic -> client.publish(topic, "", 1).code() < 0x80)
                            .forEach(topic -> grants.add(name + " " + topic));
                }
            }
        });
        return grants;
    }
}
