package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.Role;
import io.rotamq.server.admin.access.TokensFile;
import io.rotamq.server.cli.Cli;
import io.rotamq.server.security.UsersFile;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The users of {@code rotamq users}, on one node. */
@Timeout(120)
class RuntimeUsersIT {
    private static final String STORED = "storage.enabled: true\n";

    @TempDir Path directory;

    static ConnectPacket as(String user, String password) {
        return ConnectPacket.v5(user).credentials(user, password);
    }

    @Test
    void theFirstUserClosesTheBrokerWithConsentAndRemovingTheLastNeverOpensIt() throws Exception {
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, STORED)) {
            RawClient anonymous = broker.client(ConnectPacket.v5("anonymous"));
            RawClient impostor = broker.client(as("ann", "guess"));

            assertThat(broker.run("users add ann").err()).contains("2 sessions", "--force");
            anonymous.ping();
            assertThat(broker.run("users add ann --force").err()).contains("has to log in");

            anonymous.expectDisconnect(0x87);
            impostor.expectDisconnect(0x87);
            assertThat(broker.login(as("ann", "guess"))).isEqualTo(0x86);
            RawClient ann = broker.client(as("ann", Cli.PASSWORD));
            assertThat(broker.run("users remove ann").out()).startsWith("Removed ann");
            ann.expectDisconnect(0x87);
            broker.reload(STORED);
            assertThat(broker.login(ConnectPacket.v5("anonymous"))).isEqualTo(0x87);
            broker.restart();
            assertThat(broker.login(ConnectPacket.v5("anonymous"))).isEqualTo(0x87);
            assertThat(broker.login(as("ann", Cli.PASSWORD))).isEqualTo(0x86);
        }
    }

    @Test
    void aGroupsWorkerCommandHasALoginOnceAUserHasClosedTheBroker() throws Exception {
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, STORED)) {
            broker.run("groups create pool jobs/#");
            assertThat(broker.json("groups show pool").path("command").asString())
                    .isEqualTo("rotamq work '$share/pool/jobs/#' -- COMMAND");

            broker.run("users add ann --generate --force");

            assertThat(broker.json("groups show pool").path("command").asString())
                    .endsWith("/#' --username USER --password-file FILE -- COMMAND");
        }
    }

    @Test
    void anonymousClientsThatAreAllowedStayAndAreNamedInTheWarning() throws Exception {
        String yaml = "storage.enabled: false\nsecurity.allow-anonymous: true";
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, yaml)) {
            RawClient anonymous = broker.client(ConnectPacket.v5("anonymous"));

            assertThat(broker.run("users add ann --generate --force").err())
                    .contains("Anonymous clients still get in", "a restart undoes this change");

            assertThat(broker.login(as("bob", "x"))).isEqualTo(0x86);
            anonymous.ping();
        }
    }

    @Test
    void aNewPasswordEndsOnlyItsUsersConnectionsAndTheFileDecidesFirst() throws Exception {
        Path file = directory.resolve("users");
        UsersFile.set(file, "old", "x".getBytes(StandardCharsets.UTF_8), 1);
        String yaml = "storage.enabled: false\nsecurity.users-file: users";
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, yaml)) {
            RawClient old = broker.client(as("old", "x"));
            String first = broker.run("users add ann --generate").out().strip();
            RawClient ann = broker.client(as("ann", first));

            String second = broker.run("users passwd ann --generate").out().strip();

            assertThat(second).matches("[A-Za-z0-9]{32}");
            ann.expectDisconnect(0x87);
            old.ping();
            assertThat(broker.login(as("ann", first))).isEqualTo(0x86);
            assertThat(broker.login(as("ann", second))).isZero();
            for (String change :
                    List.of("add old --generate", "passwd old --generate", "remove old")) {
                assertThat(broker.run("users " + change).err()).contains("security.users-file");
            }
            assertThat(broker.run("users add ann --generate").err()).contains("exists");
            assertThat(broker.json("users list").findValuesAsString("source"))
                    .containsExactly("runtime", "file");

            UsersFile.set(file, "ann", "y".getBytes(StandardCharsets.UTF_8), 1);
            broker.reload(yaml);
            assertThat(broker.login(as("ann", second))).isEqualTo(0x86);
            assertThat(broker.login(as("ann", "y"))).isZero();
        }
    }

    @Test
    void aListGetsItsSecretsInAFileAndRepeatingItChangesNobody() throws Exception {
        List<String> names = IntStream.range(0, 2_001).mapToObj(i -> "d" + i).toList();
        Path list = Files.write(directory.resolve("names"), names);
        Path secrets = directory.resolve("secrets.csv");
        String add = "users add --generate --from " + list;
        String yaml = "storage.enabled: false\nsecurity.allow-anonymous: false";
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, yaml)) {
            assertThat(broker.login(as("d0", "x"))).isEqualTo(0x86);

            assertThat(broker.run(add + " -o " + secrets).err()).contains("Added 2001 users");
            assertThat(broker.run(add + " -o " + secrets).err()).contains("nothing is overwritten");
            Cli again = broker.run(add);

            assertThat(again.out()).isEmpty();
            assertThat(again.err()).contains("Added 0 users, skipped 2001");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(secrets)))
                    .isEqualTo("rw-------");
            List<String> lines = Files.readAllLines(secrets);
            assertThat(lines).map(line -> line.split(",", 2)[0]).isEqualTo(names);
            ConnectPacket last = as("d2000", lines.getLast().split(",", 2)[1]);
            RawClient device = broker.client(last);
            assertThat(broker.metric("rotamq_access_users{source=\"runtime\"}")).isEqualTo(2_001);
            assertThat(broker.run("users remove --from " + list).out()).contains("2001 users");
            device.expectDisconnect(0x87);
        }
    }

    @Test
    void usersRulesAndBansAreInABackupButNoPasswordIs(@TempDir Path other) throws Exception {
        Path backup = directory.resolve("backup");
        String secret;
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, STORED)) {
            secret = broker.run("users add ann --generate").out().strip();
            broker.run("acl add own/%u");
            broker.run("clients ban client-id runaway");
            assertThat(broker.run("backup " + backup).status()).isZero();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains(secret))
                        .as("%s has the secret", file)
                        .isFalse();
            }
        }

        Cli.output("restore", backup.toString(), "--data", other.resolve("data").toString());

        try (ConfiguredBroker restored = new ConfiguredBroker(other, STORED)) {
            RawClient ann = restored.client(as("ann", secret));
            assertThat(RuntimeRulesIT.subscribe(ann, "own/ann")).isZero();
            assertThat(RuntimeRulesIT.subscribe(ann, "own/bob")).isEqualTo(0x87);
            assertThat(restored.login(ConnectPacket.v5("runaway").credentials("ann", secret)))
                    .isEqualTo(0x8A);
        }
    }

    @Test
    void everyChangeIsLoggedWithItsTokenAndWithoutSecretsAndViewersChangeNothing()
            throws Exception {
        String admin = token("ops", Role.ADMIN);
        String viewer = token("support", Role.VIEWER);
        String yaml = "storage.enabled: false\nadmin.tokens-file: tokens";
        List<String> changes =
                List.of(
                        "users add ann",
                        "users add bob cy --generate",
                        "users passwd ann --generate",
                        "acl add a/#",
                        "acl remove 1",
                        "users remove bob");
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, yaml);
                CapturedLog log = new CapturedLog("io.rotamq")) {
            StringBuilder printed = new StringBuilder();
            for (String change : changes) {
                assertThat(broker.run(change + viewer).err()).contains("needs the role admin");
                printed.append(broker.run(change + admin).out());
            }

            for (String detail :
                    List.of(
                            "add ann",
                            "add bob cy",
                            "password of ann",
                            "topic=a/#",
                            "remove bob")) {
                log.awaitLine("admin_change", "token=\"ops\"", detail);
            }
            List<String> secrets =
                    Stream.of(printed.toString().split("\\W"))
                            .filter(word -> word.length() == 32)
                            .toList();
            assertThat(secrets).hasSize(3);
            String listed = broker.json("users list" + viewer).toString();
            assertThat(listed).contains("\"changed-by\":\"ops\"");
            assertThat(log.lines() + listed)
                    .doesNotContain(secrets)
                    .doesNotContain(Cli.PASSWORD, "pbkdf2");
        }
    }

    /** The option that presents a new token. */
    private String token(String name, Role role) throws Exception {
        String token = TokensFile.create(directory.resolve("tokens"), name, role);
        return " --token-file " + Files.writeString(directory.resolve(name), token);
    }
}
