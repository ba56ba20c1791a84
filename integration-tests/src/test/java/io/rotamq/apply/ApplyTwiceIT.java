package io.rotamq.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A file has nothing to change the second time, before, during and after the change of a group. */
class ApplyTwiceIT extends ApplyingBroker {

    private String twice(String text, String flags) throws IOException {
        String report = output(apply(text) + flags);
        assertThat(output(apply(text) + flags)).startsWith(NOTHING);
        assertThat(output(apply(output("export")) + " --prune")).isEqualTo(NOTHING);
        return report;
    }

    private void finishEarlierJobs(String group, String stream) {
        api.call("DELETE", "/group/backlog?share=" + group, "");
        api.awaitValue("/group?share=" + group, "/stream", stream);
    }

    @Test
    void anExportedFileWithAnEditedKeyMayGoOnNamingTheFormerStream() throws IOException {
        output("groups create pool jobs/# --key topic --keep 1h");
        output("streams create archive --topics jobs/#");
        publish("jobs", 2);
        String exported = output("export");
        String edited = exported.replace("key: topic\n", "key: json:id\n");
        assertThat(edited).contains("stream: pool\n");

        assertThat(twice(edited, " --prune")).contains("key: topic -> json:id");
        finishEarlierJobs("pool", "pool-2");

        assertThat(twice(edited, " --prune")).isEqualTo(NOTHING);
        assertThat(twice(exported, " --prune")).contains("key: json:id -> topic");
    }

    @Test
    void aWaitingChangeIsCorrectedByTheNextFile() throws IOException {
        String file = "groups: [{name: pool, filter: %s, partitions: 2%s}]";
        twice(file.formatted("v1/#", ""), "");
        publish("v1", 1);
        twice(file.formatted("v2/#", ""), "");
        publish("v2", 2);

        assertThat(
                        twice(
                                file.formatted(
                                        "v3/#",
                                        ", key: client-id, type: shared, deduplicate.id:"
                                                + " 'json:id'"),
                                " --prune"))
                .contains("filter: v2/# -> v3/#", "deduplicate.id: none -> json:id");

        assertThat(backlog("pool")).isEqualTo(3);
        assertThat(rotamq(apply("groups: []") + " --prune").err()).contains("3 unfinished jobs");
    }

    @Test
    void pruningLeavesTheStreamInWhichAChangingGroupHasItsEarlierJobs() throws IOException {
        output("streams create jobs --topics jobs/# --max-age 7d");
        output("groups create pool jobs/# --stream jobs");
        publish("jobs", 3);
        String file = "groups: [{name: pool, filter: jobs/#, partitions: 2}]\nstreams: []";

        twice(file, " --prune --discard");

        assertThat(backlog("pool")).isEqualTo(3);
        assertThat(rotamq(apply(file) + " --prune").err()).contains("stream jobs is not pruned");
        finishEarlierJobs("pool", "pool-2");
        assertThat(twice(file, " --prune --discard")).contains("delete stream jobs");
    }

    @Test
    void aNewGroupGetsNeitherTheStreamOfLaterJobsNorTheNameOfOneThatIsEnding() throws IOException {
        output("groups create line jobs/# --stream line-2");
        publish("jobs", 1);
        output("groups set line --partitions 2");

        assertThat(twice("groups: [{name: line-2, filter: jobs/#}]", ""))
                .contains("stream: line-2-2 (new)");
    }

    @Test
    void aNewGroupThatInheritsAStreamGetsWhatTheFileSaysAtOnce() throws IOException {
        output("groups create old jobs/# --partitions 4 --key client-id --deduplicate json:id");

        twice("groups: [{name: new, filter: jobs/#}]", " --prune");

        assertThat(output("export")).isEqualTo("groups:\n  - name: new\n    filter: \"jobs/#\"\n");
    }

    @Test
    void aGroupThatStaysDoesNotChangeTheGateOfOneThatIsLeaving() throws IOException {
        String file = "groups: [{name: a, filter: t/#, %s}, {name: b, filter: t/#}]";
        output("groups create a t/# --key client-id --deduplicate json:id");
        output("groups create b t/# --stream a --type shared");
        publish("t", 1);
        assertThat(rotamq(apply(file.formatted("key: topic"))).err())
                .contains("its new stream takes deduplicate.id");

        twice(file.formatted("key: topic, deduplicate.id: 'json:id'"), "");

        finishEarlierJobs("a", "a-2");
        assertThat(api.get("/streams/a-2").at("/deduplicate/id").asString()).isEqualTo("json:id");
    }

    @Test
    void aFileFromBeforeItsGroupsLeftASharedStreamStillApplies() throws IOException {
        output("groups create a t/# --partitions 2");
        output("groups create b t/#");
        publish("t", 1);
        String exported = output("export");
        output("groups set a --key topic --type shared");
        output("groups set b --key topic --type shared");

        assertThat(twice(exported, " --prune")).isEqualTo(NOTHING);
        assertThat(rotamq(apply(exported)).err()).contains("stream a ends");
    }

    @Test
    void maxMembersFollowsTheFileThroughChangesOfTheFilterAndADeletion() throws IOException {
        String file = "groups: [{name: pool, filter: %s}]";
        twice(file.formatted("v1/#"), "");
        publish("v1", 1);
        twice(file.formatted("v2/#"), "");

        twice(file.formatted("v2/#, max-members: 3"), "");
        finishEarlierJobs("pool", "pool-2");
        assertThat(output("export")).contains("max-members: 3");

        twice("groups: []", " --prune");
        twice(file.formatted("v2/#"), "");
        twice(file.formatted("v1/#"), "");
        assertThat(output("export")).doesNotContain("max-members");
    }

    @Test
    void aChangeMayGiveItsStreamANameThatAnotherEntryHas() throws IOException {
        String file =
                "groups: [{name: a, filter: a, partitions: %d}, {name: b, filter: b, stream: a-2}]";
        output("groups create b b");
        twice(file.formatted(1), "");

        twice(file.formatted(2), "");

        assertThat(rotamq(apply(file.formatted(2))).err())
                .contains("warning", "the group reads stream b");
    }

    @Test
    void aLimitedStreamOfLaterJobsIsNotPrunedOnItsOwn() throws IOException {
        output("groups create pool jobs/#");
        output("streams update pool --max-messages 9 --until-acknowledged=false");
        publish("jobs", 1);
        output("groups set pool --partitions 2");

        twice("groups: [{name: pool, filter: jobs/#, partitions: 3}]\nstreams: []", " --prune");
        twice("groups: []\nstreams: []", " --prune --discard");

        assertThat(api.get("/streams").path("streams")).isEmpty();
    }

    @Test
    void groupsOfOneNameAreExportedAndKnownByTheirFilters() throws IOException {
        output("groups create pool eu/#");
        output("groups create pool us/#");
        output("groups create pool-2 asia/#");
        publish("us", 1);
        String exported = output("export");

        assertThat(twice(exported, " --prune")).isEqualTo(NOTHING);
        Cli guessed = rotamq(apply(exported.replace("us/#", "uk/#")) + " --prune --discard");
        assertThat(guessed.err()).contains("several groups have this name", "[us/#]");

        api.close();
        api = new ApiBroker("storage.enabled=true", "node.data=" + directory.resolve("other"));
        converge(exported, "");
    }
}
