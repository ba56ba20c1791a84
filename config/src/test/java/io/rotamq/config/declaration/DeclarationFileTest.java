package io.rotamq.config.declaration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class DeclarationFileTest {
    private static final String CLEAN =
            """
            groups:
              - name: billing
                filter: orders/#
                key: topic-level:2
                retry-for: 3d
                deduplicate:
                  id: json:id
            """;

    @TempDir private Path directory;

    private DeclarationFile read(byte[] content) throws Exception {
        return DeclarationFile.read(Files.write(directory.resolve("g.yaml"), content));
    }

    private DeclarationFile read(String text) throws Exception {
        return read(text.getBytes(StandardCharsets.UTF_8));
    }

    private static DeclaredGroup only(DeclarationFile file) {
        assertThat(file.groups()).hasSize(1);
        return Objects.requireNonNull(file.groups()).getFirst().value();
    }

    static Stream<String> variations() {
        return Stream.of(
                "\uFEFF" + CLEAN.replace("\n", "\r\n"),
                "# Our groups\n---\n" + CLEAN.replace("\n", "  \n\n").strip(),
                CLEAN.replace(": ", ":\u00A0"),
                CLEAN.replace("retry-for: 3d", "Retry_For: 72 h"),
                CLEAN.replace("name:", "share:").replace("orders/#", "'orders/#'"),
                CLEAN.replace("deduplicate:\n      id:", "deduplicate:"),
                CLEAN.replace("deduplicate:\n      id:", "deduplicate.id:"),
                CLEAN + "    type: Key-Shared\n    max-rate: 0\n",
                "x-all: &all {retry-for: 3d}\n" + CLEAN.replace("retry-for: 3d", "<<: *all"),
                """
                {"groups": [{"name": "billing", "filter": "orders/#", "key": "topic-level:2",
                  "retryFor": "3d", "deduplicate": {"id": "json:id"}}]}
                """);
    }

    @ParameterizedTest
    @MethodSource("variations")
    void readsOrdinaryVariationsAsTheCleanFile(String text) throws Exception {
        assertThat(only(read(text))).isEqualTo(only(read(CLEAN)));
        assertThat(read(text).warnings()).isEmpty();
    }

    @Test
    void readsWhatPowerShellRedirects() throws Exception {
        byte[] saved = ("\uFEFF" + CLEAN).getBytes(StandardCharsets.UTF_16LE);
        assertThat(only(read(saved))).isEqualTo(only(read(CLEAN)));
    }

    @Test
    void givesTheDefaultsOfGroupsCreate() throws Exception {
        assertThat(only(read("groups: [{name: a, filter: t, key: topic}]")).options())
                .containsEntry("type", "key_shared")
                .containsEntry("on-reject", "redeliver")
                .containsEntry("retry-for", "1d");
        assertThat(only(read("groups: [{name: a, filter: t, max-attempts: 3}]")).options())
                .containsEntry("type", "shared")
                .containsEntry("retry-for", "0s");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    groups:~- name: a~  filter: t~  retry-fro: 1d  | g.yaml:4: groups[1].retry-fro: unknown setting; did you mean retry-for
                    groups:~- name: a~  filter: t~  max-rate: fast | g.yaml:4: groups[1].max-rate: "fast"
                    groups:~- name: a~  filter: #                  | g.yaml:3: groups[1].filter: has no value; allowed: a topic filter, in quotes
                    groups:~- name: a/b~  filter: t                | g.yaml:2: groups[1].name: "a/b" is not a share name
                    groups:~- name: a                              | g.yaml:2: groups[1]: filter is required
                    groups:~- {name: a, filter: t}~- {name: a, filter: u} | g.yaml:3: groups[2]: group a is declared twice
                    groups:~- {name: a, filter: t, stream: s}~- {name: a, filter: t, stream: u} | g.yaml:3: groups[2]: group $share/a/t is declared twice
                    streams:~- name: s~  topics: t~  subscriptions: [{share: a, filter: t}] | g.yaml:4: streams[1].subscriptions: in this file, list them under groups
                    acl:~- user: a                                 | g.yaml:2: acl[1]: has no topic
                    group: []                                      | g.yaml:1: group: unknown setting; did you mean groups
                    ~                                              | g.yaml: the file has none of groups, streams and acl
                    """)
    void namesAMistakeWithItsLine(String text, String message) {
        assertThatThrownBy(() -> read(text.replace('~', '\n'))).hasMessageContaining(message);
    }

    @Test
    void warnsOfWhatIsProbablyNotMeant() throws Exception {
        DeclarationFile file =
                read(
                        """
                        groups:
                          - {name: a, filter: t, retry-for: 7h}
                          - {name: b, filter: t, stream: s}
                          - {name: “c”, filter: t}
                        streams:
                          - {name: s, topics: t, key: topic}
                        """);

        assertThat(String.join("\n", file.warnings()))
                .contains("g.yaml:4: groups[3].name: the spaces or quotes");
    }
}
