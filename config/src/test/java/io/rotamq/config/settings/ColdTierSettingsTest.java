package io.rotamq.config.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.config.Configurations;
import io.rotamq.config.parser.ConfigurationException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ColdTierSettingsTest {
    @TempDir Path directory;

    private static String example() throws IOException {
        return Files.readString(Path.of("../docs/operations/cold-tier.md"))
                .split("```(yaml)?\n", -1)[1];
    }

    private ColdTierSettings read(String yaml) throws Exception {
        return Configurations.ofFile(directory, yaml).storage().cold();
    }

    @Test
    void isOffByDefault() throws Exception {
        assertThat(read("").location()).isNull();
    }

    @Test
    void readsTheManualsExampleAndHidesItsSecret() throws Exception {
        ColdTierSettings cold = read(example());

        assertThat(cold.location())
                .isEqualTo(
                        new ColdLocation.S3(
                                "archive",
                                "plant-1/",
                                URI.create("http://127.0.0.1:8333"),
                                "us-east-1",
                                "rotamq",
                                "change-me"));
        assertThat(Stream.of("orders", "orders2", "audit-eu").filter(cold::offloads))
                .containsExactly("orders", "audit-eu");
        assertThat(cold.localSize()).isEqualTo(1L << 30);
        assertThat(cold.deleteDelay()).isEqualTo(Duration.ofDays(7));
        assertThat(cold.toString()).doesNotContain("change-me");
    }

    @Test
    void anEmptyListOffloadsNoStream() throws Exception {
        ColdTierSettings cold = read("storage.cold: {directory: archive, streams: []}");

        assertThat(cold.location())
                .isEqualTo(new ColdLocation.Directory(directory.resolve("archive")));
        assertThat(cold.offloads("orders")).isFalse();
    }

    @Test
    void theDefaultChainNeedsNoKeys() throws Exception {
        assertThat(
                        read("storage.cold.s3: {bucket: archive, region: EU-West-1, credentials:"
                                        + " default_chain}")
                                .location())
                .isEqualTo(new ColdLocation.S3("archive", "", null, "eu-west-1", "", ""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    archive/plant-1       | s3://archive/plant-1/
                    archive/plant-1       | " archive//plant-1 "
                    http://127.0.0.1:8333 | HTTP://127.0.0.1:8333/
                    [orders, audit-*]     | orders , audit-*,
                    """)
    void acceptsOrdinaryVariations(String clean, String typed) throws Exception {
        assertThat(read(example().replace(clean, typed))).isEqualTo(read(example()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    archive/plant-1    | https://host/archive       | belongs in storage.cold.s3.endpoint
                    archive/plant-1    | ""                         | storage.cold.s3.bucket is not
                    http://127.0.0.1   | 127.0.0.1                  | http://HOST[:PORT]
                    http://            | http://user:change-me@     | http://HOST[:PORT]
                    8333               | 83330                      | http://HOST[:PORT]
                    change-me          | ""                         | needs storage.cold.s3.secret-key
                    access-key: rotamq | credentials: default_chain | would ignore
                    access-key: rotamq | region: US East            | is not a region
                    local-size: 1GiB   | directory: archive         | choose one
                    local-size: 1GiB   | directory: s3://archive    | belongs in storage.cold.s3.bucket
                    """)
    void namesAMistake(String right, String wrong, String cause) {
        assertThatThrownBy(() -> read(example().replace(right, wrong)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(cause)
                .hasMessageNotContaining("change-me");
    }

    @Test
    void needsTheStore() {
        assertThatThrownBy(() -> read(example() + "  enabled: false"))
                .hasMessageContaining("needs storage.enabled");
    }
}
