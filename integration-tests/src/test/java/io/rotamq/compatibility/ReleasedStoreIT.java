package io.rotamq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The files that a release's standalone broker wrote open whole. The short run opens the stores of
 * every release, and the backups of those that {@link Release#andLater} selects.
 */
@Timeout(180)
class ReleasedStoreIT {
    @TempDir Path directory;
    @AutoClose private CliProcess broker;

    static List<Release> releases() {
        return Release.FIRST.andLater();
    }

    static List<Release> releasesWithStreams() {
        return Release.SECOND.andLater();
    }

    static List<Release> releasesWithPages() {
        return Release.THIRD.andLater();
    }

    @ParameterizedTest
    @EnumSource
    void theStoreOfAKilledBrokerOpensWhole(Release release) throws Exception {
        release.unpack("files.zip", directory);

        start("--data=data", SampleState.USERS);

        new SampleStateReader(broker).assertWhole("retained/kept", "retained/after-backup");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aBackupRestoresWholeAndSurvivesAnotherRestart(Release release) throws Exception {
        release.unpack("files.zip", directory);
        restore("backup");
        start("--data=restored", SampleState.USERS);
        assertThat(broker.stop()).isZero();
        broker.close();

        start("--data=restored", SampleState.USERS);

        new SampleStateReader(broker).assertWhole("retained/kept");
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "FIRST")
    void streamsKeepTheirCursorsAndColdSegments(Release release) throws Exception {
        release.unpack("streams.zip", directory);

        start(SampleStreams.options("--data=data"));

        new SampleStreams(broker, directory).assertWhole();
    }

    @ParameterizedTest
    @MethodSource("releasesWithStreams")
    void aBackupOfStreamsRestoresWholeBesideItsColdTier(Release release) throws Exception {
        release.unpack("streams.zip", directory);
        restore("backup");

        start(SampleStreams.options("--data=restored"));

        new SampleStreams(broker, directory).assertWhole();
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "FIRST")
    void tokensKeepTheirNamesAndRolesAndARevokedOneStaysRevoked(Release release) throws Exception {
        release.unpack("tokens.zip", directory);

        start("--set=storage.enabled=false", "--set=admin.tokens-file=tokens");

        assertThat(whoAmI("ops").out()).contains("\"ops\"", "\"admin\"");
        assertThat(whoAmI("monitor").out()).contains("\"monitor\"", "\"viewer\"");
        assertThat(whoAmI("revoked").status()).isNotZero();
        assertThat(Cli.output("token", "list", "--file=" + directory.resolve("tokens")))
                .containsSubsequence("ops", "admin", "monitor", "viewer")
                .doesNotContain("revoked");
    }

    @ParameterizedTest
    @EnumSource(
            mode = EXCLUDE,
            names = {"FIRST", "SECOND"})
    void pagesDeadLettersBansPresenceNumbersAndLoginRulesOpenWhole(Release release)
            throws Exception {
        release.unpack("queues.zip", directory);

        start(SampleQueues.options("--data=data"));

        SampleQueues sample = new SampleQueues(broker);
        sample.assertWhole();
        sample.assertBans();
    }

    @ParameterizedTest
    @MethodSource("releasesWithPages")
    void aBackupWithPagesRestoresWhole(Release release) throws Exception {
        release.unpack("queues.zip", directory);
        restore("backup");

        start(SampleQueues.options("--data=restored"));

        new SampleQueues(broker).assertWhole();
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void streamsRowsDelayedMessagesAndBridgesOpenWhole(Release release) throws Exception {
        release.unpack("rows.zip", directory);

        SampleStandalone.assertWhole(directory, "data");
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void aBackupWithRowsAndABridgeRestoresWhole(Release release) throws Exception {
        release.unpack("rows.zip", directory);
        restore("backup");

        SampleStandalone.assertWhole(directory, "restored");
    }

    @ParameterizedTest
    @EnumSource(from = "FIFTH")
    void parkedJobsAndTheErrorsOfAttemptsOpenWhole(Release release) throws Exception {
        release.unpack("jobs.zip", directory);

        SampleJobs.assertWhole(directory, "data");
    }

    @ParameterizedTest
    @EnumSource(from = "FIFTH")
    void aBackupArchiveRestoresWhole(Release release) throws Exception {
        release.unpack("jobs.zip", directory);
        restore(SampleBroker.ARCHIVE);

        SampleJobs.assertWhole(directory, "restored");
    }

    @ParameterizedTest
    @EnumSource(from = "SEVENTH")
    void keptJobsPurgesChangesAppliedFilesAndAffinityOpenWhole(Release release) throws Exception {
        release.unpack("groups.zip", directory);

        SampleGroups.assertWhole(directory, "data");
    }

    @ParameterizedTest
    @EnumSource(from = "SEVENTH")
    void aBackupArchiveWithKeptJobsPurgesAndChangesRestoresWhole(Release release) throws Exception {
        release.unpack("groups.zip", directory);
        restore(SampleBroker.ARCHIVE);

        SampleGroups.assertWhole(directory, "restored");
    }

    @ParameterizedTest
    @EnumSource(from = "SEVENTH")
    void aPublishersTokenKeepsItsTopics(Release release) throws Exception {
        release.unpack("tokens.zip", directory);

        start("--set=storage.enabled=false", "--set=admin.tokens-file=tokens");

        assertThat(withToken("sensor", "publish", "sensors/a", "m").status()).isZero();
        assertThat(withToken("sensor", "publish", "other", "m").err()).contains("sensors/#");
        assertThat(withToken("sensor", "clients", "list").status()).isNotZero();
    }

    @ParameterizedTest
    @EnumSource(from = "FIFTH")
    void savedContextsStillLogIn(Release release) throws Exception {
        release.unpack("contexts.zip", directory);

        new SampleContexts(directory).assertWhole();
    }

    private Cli whoAmI(String name) throws IOException {
        return withToken(name, "token", "whoami", "--json");
    }

    private Cli withToken(String name, String... command) throws IOException {
        String token = Files.readString(directory.resolve(name + ".token")).strip();
        List<String> arguments = Commands.of(List.of(command), "--admin=" + broker.adminUrl());
        return Cli.run(Map.of("ROTAMQ_TOKEN", token), arguments.toArray(String[]::new));
    }

    private void restore(String backup) {
        Cli.output(
                "restore",
                directory.resolve(backup).toString(),
                "--data=" + directory.resolve("restored"));
    }

    private void start(String... options) throws IOException {
        broker = CliProcess.broker(directory, List.of(), options);
        broker.port("mqtt");
        assertThat(broker.log()).doesNotContain(" ERROR ");
    }
}
