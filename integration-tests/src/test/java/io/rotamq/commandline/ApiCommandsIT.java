package io.rotamq.commandline;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The commands that call the API. */
class ApiCommandsIT {
    @AutoClose private static final ApiBroker api = new ApiBroker();

    private static String run(String line) {
        return Cli.output((line + " --admin " + api.url()).split(" "));
    }

    @Test
    void operateOnGroupsAndClients() {
        api.worker("w", "$share/g/jobs/+");
        assertThat(run("groups set $share/g/jobs/+ --strategy sticky")).contains("sticky");
        assertThat(run("groups rules")).contains("round_robin_per_group");
        assertThat(run("groups show g jobs/+")).contains("sticky", "0/1");
        run("groups reset g jobs/+");
        assertThat(run("groups show g jobs/+")).contains("round_robin_per_group");
        assertThat(run("clients show w")).contains("$share/g/jobs/+", "5.0");
        run("clients disconnect w");
        run("publish jobs/1 x");
        assertThat(run("groups list --sort backlog")).containsPattern("jobs/\\+ +\\w+ +1 +0 +1 ");
        assertThat(run("groups purge --yes g jobs/+")).contains("purged: 1");
        assertThat(run("status")).containsPattern("purged +1");
        assertThat(run("clients list --state offline"))
                .containsPattern("w +local +false")
                .contains("1 of 1");
        run("clients delete --yes w");
        assertThat(Cli.run("clients", "delete", "w", "--admin", api.url()).status()).isOne();
    }

    @Test
    void escapeControlCharactersInPayloads() {
        run("publish note \033[2J<b> --retain --user-property a=b=c --property message-expiry=600");
        assertThat(run("retained show note")).contains("u001b[2J<b>", "b=c").doesNotContain("\033");
        assertThat(run("retained list note")).contains("1 of 1").doesNotContain("\033");
        run("retained delete note");
        assertThat(api.status("GET", "/retained/message?topic=note")).isEqualTo(404);
    }

    @Test
    void followCursorsUpToTheLimit() {
        RawClient feed = api.client("feed");
        for (int i = 0; i < 1_005; i++) {
            feed.send(PublishPacket.of("many/" + i, "x").retain());
        }
        feed.ping();
        assertThat(
                        ApiBroker.json(run("retained list --search many --limit 1003 --json"))
                                .findValuesAsString("topic"))
                .hasSize(1_003)
                .doesNotHaveDuplicates();
    }

    @Test
    void subscribeAndListSubscriptions() {
        api.client("listener").subscribe("news/+", 1);
        run("publish news/1 \033[2Jhello --retain");

        assertThat(run("subscribe news/# --count 1")).isEqualTo("news/1 \\u001b[2Jhello\n");
        assertThat(run("clients subscriptions --topic news/1"))
                .containsPattern("news/\\+ +listener");
        assertThat(Cli.run("subscribe", "$share/g/news", "--admin", api.url()).err())
                .contains("would take jobs");
    }

    @Test
    void showResourcesAndCheckTheRunningBroker() {
        ApiBroker.eventually(() ->
                assertThat(run("status"))
                        .containsPattern("local +\\d+% +\\d+% of [\\d.]+ [MG]iB +- +\\S"));
        assertThat(run("doctor")).containsPattern("ok +health +local: ready").contains("Errors: 0");
    }

    @Test
    void listTheRoutesWithTheirRoles() {
        assertThat(run("openapi")).containsPattern("DELETE +/api/v1/client +admin");
    }
}
