package io.rotamq.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.Role;
import io.rotamq.server.admin.access.TokensFile;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The tree of the topics that are being published. */
@Timeout(120)
class TopicsIT {
    @Test
    void showsRetainedAndLiveTopicsWithoutBeingASubscriber() {
        try (ApiBroker api = new ApiBroker()) {
            api.call("POST", "/publish", "{'topic':'s/old','payload':'kept','retain':true}");
            api.call("POST", "/publish", "{'topic':'s/missed'}");
            api.awaitValue("/topics?open=s%23", "/items/1/last/payload", "kept");
            api.client("device").publish("s/1", "grüß", 1);
            JsonNode published =
                    api.call("POST", "/publish", "{'topic':'s/2','payload-base64':'/w=='}");
            // A subscriber of # would also take the dead letters that the broker otherwise keeps.
            assertThat(published.path("matched").asBoolean()).isFalse();

            JsonNode tree = api.get("/topics?open=s%23&topic=s/2");
            assertThat(tree.findValuesAsString("topic"))
                    .containsExactly("s", "s/1", "s/2", "s/old");
            assertThat(tree.at("/items/0/messages").asInt()).isEqualTo(2);
            assertThat(tree.at("/items/1/last/payload").asString()).isEqualTo("grüß");
            assertThat(tree.at("/items/2/last/payload-base64").asString()).isEqualTo("/w==");
            assertThat(api.get("/topics").findValuesAsString("topic")).containsExactly("s");
            assertThat(api.get("/topics?filter=other/%23").path("items")).isEmpty();
            assertThat(api.status("GET", "/topics?filter=a/%23/b")).isEqualTo(400);
            assertThat(api.status("GET", "/topics?open=s")).isEqualTo(400);
        }
    }

    @Test
    void isForAdminsOnly(@TempDir Path directory) throws IOException {
        Path tokens = directory.resolve("tokens");
        String admin = "Bearer " + TokensFile.create(tokens, "ops", Role.ADMIN);
        String viewer = "Bearer " + TokensFile.create(tokens, "support", Role.VIEWER);
        try (ApiBroker api = new ApiBroker("admin.tokens-file=" + tokens)) {
            assertThat(api.send("GET", "/api/v1/topics", "", "Authorization", viewer).statusCode())
                    .isEqualTo(403);
            assertThat(api.send("GET", "/api/v1/topics", "", "Authorization", admin).statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void addsUpAllNodesAndCountsAForwardedMessageOnce(@TempDir Path directory) {
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                ApiBroker a = ClusterApiIT.node(etcd, directory, "a");
                ApiBroker b = ClusterApiIT.node(etcd, directory, "b")) {
            a.awaitValue("/cluster", "/nodes/1/node", "b");
            b.awaitValue("/cluster", "/nodes/1/node", "b");
            a.client("reader").subscribe("t", 0);
            ApiBroker.eventually(() -> assertThat(a.get("/topics").path("unreachable")).isEmpty());
            b.client("far").publish("t", "from b", 1);
            a.awaitValue("/topics", "/items/0/last/payload", "from b");
            a.client("near").publish("t", "from a", 1);
            b.awaitValue("/topics", "/items/0/last/payload", "from a");
            assertThat(b.get("/topics").path("messages").asInt()).isEqualTo(2);
        }
    }
}
