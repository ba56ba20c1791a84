package io.rotamq.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A group finishes its earlier jobs under its old filter, which its workers must be allowed. */
class NewFilterAccessIT extends ApplyingBroker {
    private static final String OLD = "{client: worker*, topic: $share/pool/v1/#}";
    private static final String NEW = "{client: worker*, topic: $share/pool/v2/#}";

    private String file(String filter, String... rules) throws IOException {
        return apply(
                        "groups: [{name: pool, filter: %s}]\nacl: [{client: operator, topic: '#'}, {action: publish, topic: '#'}, %s]"
                                .formatted(filter, String.join(", ", rules)))
                + " --prune";
    }

    @BeforeEach
    void createTheGroup() throws IOException {
        output(file("v1/#", OLD));
    }

    private void refuses(String command, String filter) {
        String before = output("export");
        for (String flags : new String[] {" --dry-run", ""}) {
            Cli refused = rotamq(command + flags);
            assertThat(refused.status()).isOne();
            assertThat(refused.err())
                    .contains(
                            "nothing was changed: group pool",
                            "{client: \"worker*\", topic: \"$share/pool/" + filter + "\"}");
            assertThat(output("export")).isEqualTo(before);
        }
    }

    @Test
    void applyRefusesToMoveTheWorkersRuleBehindABacklogAndNamesTheRule() throws IOException {
        publish("v1", 1);

        refuses(file("v2/#", NEW), "v1/#");
        output(file("v2/#", OLD, NEW));
        refuses(file("v2/#", NEW), "v1/#");

        RawClient worker = api.worker("worker1", "$share/pool/v1/#");
        worker.receive();
        api.awaitValue("/group?share=pool", "/filter", "v2/#");
        assertThat(output(file("v2/#", NEW))).contains("remove access rule");
    }

    @Test
    void withoutABacklogOrWithForceOneFileMovesBoth() throws IOException {
        assertThat(output(file("v2/#", NEW))).endsWith("Made 2 changes.\n");
        publish("v2", 1);

        assertThat(output(file("v1/#", OLD) + " --force")).endsWith("Made 2 changes.\n");
    }

    @Test
    void theJobsOfACorrectedChangeNeedTheirFilterToo() throws IOException {
        String third = NEW.replace("v2", "v3");
        publish("v1", 1);
        output(file("v2/#", OLD, NEW));
        publish("v2", 1);
        output(file("v3/#", OLD, NEW, third));

        refuses(file("v3/#", OLD, third), "v2/#");
    }

    @Test
    void applyWarnsIfTheWorkersMayNotUseTheNewFilter() throws IOException {
        assertThat(rotamq(file("v2/#", OLD)).err())
                .contains("do not allow the new filter", "$share/pool/v2/#");
    }

    @Test
    void aGroupWhoseWorkersMayUseOnlyTheNewFilterNamesTheMissingRule() throws IOException {
        output(file("v1/#", NEW));
        publish("v1", 1);
        refuses(file("v2/#", NEW), "v1/#");
        String remedy = "rotamq acl add '$share/pool/v1/#' --client 'worker*'";

        assertThat(output("groups set pool --filter v2/#")).contains(remedy);

        assertThat(api.get("/group?share=pool").path("problems").toString()).contains(remedy);
        output("acl add $share/pool/v1/# --client worker*");
        assertThat(api.get("/group?share=pool").path("problems").toString())
                .doesNotContain("acl add");
    }
}
