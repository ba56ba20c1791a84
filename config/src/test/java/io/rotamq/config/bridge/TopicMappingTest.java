package io.rotamq.config.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.Configurations;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicMappingTest {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    pattern: '#', local-prefix: l/, remote-prefix: r/ | l/a/b | r/a/b
                    pattern: '#', local-prefix: l/, remote-prefix: r/ | l | r
                    pattern: a/+, remote-prefix: x- | a/b | x-a/b
                    local-prefix: here, remote-prefix: there/it | here | there/it
                    """)
    void swapsThePrefixes(String topic, String local, String remote) throws Exception {
        TopicMapping mapping =
                Configurations.ofFile(
                                directory,
                                "bridges: [{name: b, addresses: h, topics: [{%s}]}]"
                                        .formatted(topic))
                        .bridges()
                        .getFirst()
                        .topics()
                        .getFirst();

        assertThat(mapping.local().translate(TopicName.of(local), mapping.remote()))
                .hasToString(remote);
        assertThat(mapping.remote().translate(TopicName.of(remote), mapping.local()))
                .hasToString(local);
    }
}
