package io.rotamq.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** An empty broker for each test of {@code rotamq apply}. */
abstract class ApplyingBroker {
    static final String NOTHING = "Nothing to change.\n";

    @TempDir Path directory;
    ApiBroker api;

    @BeforeEach
    void start() {
        api = new ApiBroker("storage.enabled=true", "node.data=" + directory.resolve("data"));
    }

    @AfterEach
    void stop() {
        api.close();
    }

    Cli rotamq(String line) {
        return Cli.run((line + " --admin " + api.url()).split(" ", -1));
    }

    String output(String line) {
        Cli result = rotamq(line);
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }

    /** The command that applies this text. */
    String apply(String text) throws IOException {
        return "apply " + Files.writeString(directory.resolve("groups.yaml"), text);
    }

    /** Applies a file, after which the broker must have exactly that. */
    String converge(String text, String flags) throws IOException {
        String report = output(apply(text) + flags);
        assertThat(output("export")).isEqualTo(text);
        assertThat(output(apply(text) + flags)).isEqualTo(NOTHING);
        return report;
    }

    /** Publishes to {@code prefix/0}, {@code prefix/1} and so on. */
    void publish(String prefix, int count) {
        try (RawClient device = api.client("device")) {
            for (int i = 0; i < count; i++) {
                device.publish(prefix + "/" + i, "x".repeat(100), 1);
            }
        }
    }

    int backlog(String group) {
        return api.get("/group?share=" + group).at("/waiting/messages").asInt();
    }
}
