package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ways in which a group gets, keeps and loses {@code affinity: none}. */
class AffinityOptionIT {
    private static final String NONE = "--key topic-level:2 --affinity none";
    private static final String ANY_WORKER = "A key's next job goes to any free worker.";
    private static final String REFUSAL = "affinity none needs the type key_shared";

    @TempDir private static Path data;
    @AutoClose private static ApiBroker api;
    @TempDir private Path directory;

    @BeforeAll
    static void start() {
        api = TestGroup.broker(data);
    }

    @Test
    void createMentionsTheOptionOnlyToThoseWhoCouldUseItAndHaveNotChosen() {
        TestGroup group = TestGroup.pool(api, "--key topic");
        assertThat(state(group)).isEqualTo("key_shared hash");

        String create = "groups create NAME-%1$s NAME-%1$s/# %2$s";
        assertThat(group.output(create.formatted("a", "--key topic")).lines())
                .filteredOn(line -> line.contains("--affinity none"))
                .hasSize(1);
        assertThat(group.output(create.formatted("b", NONE)))
                .contains(ANY_WORKER)
                .doesNotContain("--affinity");
        assertThat(group.output(create.formatted("c", "--key topic --affinity hash")))
                .doesNotContain("--affinity", ANY_WORKER);
        assertThat(group.output(create.formatted("d", "--key topic --type failover")))
                .doesNotContain("--affinity");
    }

    @Test
    void setSwitchesItAndShowSaysSo() {
        TestGroup group = TestGroup.pool(api, "--key topic-level:2");
        assertThat(group.cli("groups create NAME NAME/# " + NONE).err())
                .contains("groups set", "--affinity none");

        assertThat(group.output("groups set NAME --affinity none")).contains(ANY_WORKER);
        group.output("groups set NAME --max-attempts 3");
        assertThat(group.output("groups show NAME"))
                .contains(ANY_WORKER)
                .containsPattern("affinity +none");

        group.output("groups set NAME --affinity hash");
        assertThat(group.output("groups show NAME")).doesNotContain(ANY_WORKER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"shared", "failover", "exclusive"})
    void anotherTypeRefusesItButAGroupKeepsItWhileItHasThatType(String type) {
        TestGroup group = TestGroup.pool(api, NONE);
        String both = " --affinity none --type " + type;
        assertRefused(group, "groups create NAME-2 NAME-2/#" + both);
        assertRefused(group, "streams subscribe NAME NAME-2" + both);
        assertRefused(group, "groups set NAME" + both);
        assertRefused(group, "groups set NAME --partitions 2" + both);
        assertThat(state(group)).isEqualTo("key_shared none");

        group.output("groups set NAME --type " + type);
        assertThat(group.output("groups show NAME")).doesNotContain(ANY_WORKER);
        assertRefused(group, "groups set NAME --affinity none");
        group.output("groups set NAME --max-attempts 3");
        group.output("groups set NAME --type key_shared");
        assertThat(state(group)).isEqualTo("key_shared none");
    }

    @Test
    void aPlainGroupGetsItOnlyByBecomingDurableAndKeyShared() {
        TestGroup keyed = new TestGroup(api, "plain", "key_shared");
        TestGroup balanced = new TestGroup(api, "plain", "round_robin");
        keyed.worker("w");
        balanced.worker("w");

        assertThat(keyed.cli("groups set NAME --affinity none").err())
                .contains("affinity: only durable groups have this option");
        assertRefused(balanced, "groups make-durable NAME --affinity none");
        assertRefused(balanced, "groups make-durable NAME --affinity none --dry-run");
        assertThat(balanced.view().path("durable").asBoolean()).isFalse();

        assertThat(keyed.output("groups make-durable NAME --affinity none")).contains(ANY_WORKER);
        assertThat(state(keyed)).isEqualTo("key_shared none");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--key topic", "--partitions 3", "--filter NAME/+"})
    void aChangeKeepsIt(String change) {
        TestGroup group = TestGroup.pool(api, NONE);

        changeUnderABacklog(group, change);

        assertThat(state(group)).isEqualTo("key_shared none");
    }

    @Test
    void aChangeToAnotherTypeDropsIt() {
        TestGroup group = TestGroup.pool(api, NONE);

        changeUnderABacklog(group, "--partitions 2 --type failover");

        assertThat(state(group)).isEqualTo("failover hash");
    }

    @Test
    void aSharedGroupGetsItTogetherWithAKey() {
        TestGroup waiting = TestGroup.pool(api, "--type shared");
        TestGroup empty = TestGroup.pool(api, "--type shared");

        changeUnderABacklog(waiting, NONE);
        empty.output("groups set NAME --filter NAME/+ " + NONE);
        empty.await("/strategy", "key_shared");

        assertThat(state(waiting)).isEqualTo("key_shared none");
        assertThat(state(empty)).isEqualTo("key_shared none");
    }

    /** Other requests must work while the group has two definitions. */
    private void changeUnderABacklog(TestGroup group, String change) {
        group.publish(1, 1);
        group.output("groups set NAME " + change);
        group.output("groups set NAME --max-attempts 3");
        group.output("export");
        RawClient worker = group.worker("w");
        worker.acknowledge(worker.delivery());
        ApiBroker.eventually(() -> assertThat(group.view().hasNonNull("change")).isFalse());
    }

    @Test
    void applySetsItAndExportWritesIt() throws IOException {
        String head = "groups:\n  - name: pool\n    filter: \"jobs/#\"\n";
        String keyed = head + "    key: topic\n";
        String none = keyed + "    affinity: none\n";
        String failover = keyed + "    type: failover\n";
        try (ApiBroker own = TestGroup.broker(directory.resolve("data"))) {
            for (String text : new String[] {head, none, keyed, none, failover, none}) {
                Cli.output("apply", write(text), "--admin", own.url());
                own.awaitValue("/group?share=pool", "/settings/affinity", affinityIn(text));
                assertThat(Cli.output("export", "--admin", own.url())).isEqualTo(text);
            }

            Cli.output("groups", "set", "pool", "--type", "failover", "--admin", own.url());
            assertThat(Cli.output("export", "--admin", own.url())).isEqualTo(failover);
            Cli.output("apply", write(keyed), "--admin", own.url());
            own.awaitValue("/group?share=pool", "/settings/affinity", "hash");
            Cli.output("apply", write(none), "--admin", own.url());
            String wrong = write(failover + "    affinity: none\n");
            assertThat(Cli.run("apply", wrong, "--dry-run", "--admin", own.url()).err())
                    .contains(REFUSAL);
        }
    }

    private static String affinityIn(String text) {
        return text.contains("affinity") ? "none" : "hash";
    }

    @Test
    void theSettingsFileRefusesItForAnotherType() throws IOException {
        String file =
                write(
                        """
                        storage.enabled: true
                        streams: [{name: s, topics: [a], subscriptions: [{share: g, filter: a, affinity: none}]}]
                        """);

        Cli check = Cli.run("config", "check", "--config", file);

        assertThat(check.err()).contains(REFUSAL);
        assertThat(check.status()).isNotZero();
    }

    @Test
    void aBackupKeepsIt() {
        TestGroup group = TestGroup.pool(api, NONE);
        Path restored = directory.resolve("restored");
        Cli.output("backup", directory.resolve("backup").toString(), "--admin", api.url());
        Cli.output(
                "restore", directory.resolve("backup").toString(), "--data", restored.toString());

        try (ApiBroker own = TestGroup.broker(restored)) {
            own.awaitValue("/group?share=" + group.name, "/settings/affinity", "none");
        }
    }

    private String write(String text) throws IOException {
        return Files.writeString(directory.resolve("file.yaml"), text).toString();
    }

    private static void assertRefused(TestGroup group, String command) {
        Cli result = group.cli(command);
        assertThat(result.err()).as(command).contains(REFUSAL);
        assertThat(result.status()).isNotZero();
    }

    private static String state(TestGroup group) {
        return group.view().path("strategy").asString()
                + " "
                + group.view().at("/settings/affinity").asString();
    }
}
