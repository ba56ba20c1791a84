package io.rotamq.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.api.Role;
import io.rotamq.server.admin.access.TokensFile;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A token that can only publish, and only to its topics. */
class PublisherTokenIT {
    @TempDir private Path directory;

    private Path file() {
        return directory.resolve("tokens");
    }

    private Cli token(String line) {
        return Cli.run(("token " + line + " --file " + file()).split(" "));
    }

    @Test
    void publishesToItsTopicsAlsoDelayedAndToNoOthers() {
        String token =
                token("create shop --role publisher --topic orders/# --topic returns/+").out();
        Map<String, String> shop = Map.of("ROTAMQ_TOKEN", token.strip());
        try (ApiBroker api =
                        new ApiBroker(
                                "admin.tokens-file=" + file(),
                                "storage.enabled=true",
                                "node.data=" + directory.resolve("data"));
                RawClient subscriber = api.client("all")) {
            subscriber.subscribe("#", 1);
            for (String topic :
                    List.of(
                            "refunds/1",
                            "returns/1/2",
                            "$delayed/0/refunds/1",
                            "$delayed/x/orders/1")) {
                Cli refused = Cli.run(shop, "publish", topic, "x", "--admin", api.url());
                assertThat(refused.status()).isNotZero();
                assertThat(refused.err())
                        .contains("the token shop may publish only to orders/#, returns/+");
            }
            for (String topic : List.of("orders/1", "returns/1", "$delayed/1/orders/2")) {
                assertThat(Cli.run(shop, "publish", topic, topic, "--admin", api.url()).status())
                        .isZero();
                assertThat(subscriber.receive().text()).isEqualTo(topic);
            }
            assertThat(token("list").out())
                    .containsSubsequence("shop", "publisher", "orders/#", "returns/+");
            token("revoke shop");
            assertThat(Cli.run(shop, "publish", "orders/1", "--admin", api.url()).err())
                    .contains("revoked");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--role publisher, needs a topic",
        "--role admin --topic a, only a publisher",
        "--role publisher --topic a --topic a/#/b, topic 2 must be a filter",
        "--role publisher --topic $share/g/a, without $share",
        "--role publisher --topic $delayed/#, without $share or $delayed"
    })
    void aTokenThatWouldNotDoWhatItSaysIsNotCreated(String options, String cause) {
        Cli refused = token("create shop " + options);

        assertThat(refused.status()).isEqualTo(2);
        assertThat(refused.err()).contains(cause);
        assertThat(file()).doesNotExist();
    }

    @Test
    void theFileKeepsAnyFilterBesideEarlierLinesAndComments() throws IOException {
        Files.writeString(file(), "# see a/#\nops:admin:" + "a".repeat(64) + "#note: b/#\n");
        List<String> filters = List.of("#", "a:b/+/#", " 100% \n/é\u00a0", "%41");
        TokensFile.create(file(), "shop", Role.PUBLISHER, filters);
        Files.writeString(file(), Files.readString(file()).strip() + " # note");

        assertThat(TokensFile.read(file()).values())
                .map(each -> each.topics().stream().map(Object::toString).toList())
                .containsExactly(List.of(), filters);

        Files.writeString(file(), "shop:publisher:" + "a".repeat(64) + ":100%");
        assertThatThrownBy(() -> TokensFile.read(file()))
                .hasMessageContaining("tokens:1: a % in a topic");
    }
}
