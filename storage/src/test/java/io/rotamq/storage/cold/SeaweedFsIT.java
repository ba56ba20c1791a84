package io.rotamq.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The S3 adapter against a real server. */
@Tag("full") // ColdStreamsIT uses a real S3 server without --full
class SeaweedFsIT extends ObjectStoreContract {
    @TempDir static Path directory;
    private static @Nullable SeaweedFs server;

    /** Not in a BeforeAll method, so that each test is reported as skipped without the server. */
    @BeforeEach
    void startOnce() throws IOException {
        start();
    }

    private static synchronized void start() throws IOException {
        if (server == null) {
            server = new SeaweedFs(directory);
        }
    }

    @AfterAll
    static void stop() throws IOException {
        if (server != null) {
            server.close();
        }
    }

    @Override
    ObjectStore open() {
        return server.client(SeaweedFs.BUCKET, SeaweedFs.CREDENTIALS);
    }

    @Test
    void reportsAWrongSecretBeforeAnythingIsDue(@TempDir Path data) throws IOException {
        ObjectStore objects =
                server.client(
                        SeaweedFs.BUCKET, new S3ObjectStore.Credentials("test-access", "mistyped"));
        try (TierFixture fixture = new TierFixture(data, objects, TierFixture.SMALL)) {
            fixture.maintain();

            assertThat(fixture.tier.status().problem())
                    .contains("bucket streams", "403")
                    .doesNotContain("mistyped");
        }
    }

    @Test
    void doesNotMistakeAMissingBucketForAMissingObject() {
        try (ObjectStore objects = server.client("absent", SeaweedFs.CREDENTIALS)) {
            assertThatThrownBy(() -> objects.get("a", 0, 1))
                    .isExactlyInstanceOf(IOException.class)
                    .hasMessageContaining("bucket absent");
        }
    }
}
