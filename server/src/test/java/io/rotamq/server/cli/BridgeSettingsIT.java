package io.rotamq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code config check} says about bridges. */
class BridgeSettingsIT {
    @TempDir Path directory;

    private Cli check(String yaml) throws IOException {
        Path file = Files.writeString(directory.resolve("rotamq.yaml"), yaml);
        return Cli.run("config", "check", file.toString());
    }

    private Cli check(String address, String topic, String more) throws IOException {
        String file =
                "bridges: [{name: b, addresses: [\"%s\"], topics: [{%s}], %s}]"
                        .formatted(address, topic, more);
        return check(file);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    mqtt://u:sesame@h | pattern: a | keep-alive: 9 | use username and password-file
                    wss://h/?token=sesame | pattern: a | keep-alive: 9 | has a query
                    http://h | pattern: a | keep-alive: 9 | unknown scheme
                    h:70000 | pattern: a | keep-alive: 9 | the port must be
                    mqtt://h/mqtt | pattern: a | keep-alive: 9 | only ws and wss
                    h | pattern: 'a/#/b' | keep-alive: 9 | is not a topic filter
                    h | pattern: '#', remote-prefix: site | keep-alive: 9 | end the prefix with /
                    h | pattern: a, local-prefix: '+/' | keep-alive: 9 | has a wildcard
                    h | local-prefix: a | keep-alive: 9 | pattern is required
                    h | pattern: a, share: pool | keep-alive: 9 | needs direction: in
                    h | pattern: a, direction: in, share: a/b | keep-alive: 9 | is not a share name
                    h | pattern: $share/g/a, direction: in | keep-alive: 9 | use share
                    h | pattern: '$SYS/#', direction: in | keep-alive: 9 | set another local-prefix
                    h | pattern: a | password: sesame | name that in password-file
                    h | pattern: a | username: u, password-file: none | is not a readable file
                    h | pattern: a | tls.ca: ca.pem | no address uses TLS
                    mqtts://h | pattern: a | tls.ca: ca.pem | no such file
                    mqtts://h | pattern: a | tls.certificate: c.pem | must be set together
                    h | pattern: a | reconnect: {min-delay: 9s, max-delay: 2s} | is more than
                    """)
    void refusesWithTheCauseAndWithoutASecret(
            String address, String topic, String more, String error) throws IOException {
        Cli result = check(address, topic, more);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains(error).doesNotContain("sesame");
    }

    @Test
    void warnsThatQos2BecomesQos1() throws IOException {
        Cli result = check("h", "pattern: a, qos: 2", "");

        assertThat(result.status()).isZero();
        assertThat(result.err()).contains("bridges[1].topics[1].qos", "carries QoS 2 as QoS 1");
    }

    @ParameterizedTest
    @CsvSource({"in, client-id, true", "in, topic, false", "out, client-id, false"})
    void warnsOfAGateThatTakesABridgeForOnePublisher(String direction, String key, boolean warns)
            throws IOException {
        String file =
                """
                bridges: [{name: b, addresses: h, topics: [{pattern: 'm/#', direction: %s}]}]
                streams: [{name: s, topics: [m/+], key: %s, deduplicate: {id: 'json:id'}}]
                """
                        .formatted(direction, key);

        Cli result = check(file);

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.err().contains("all messages of bridge b have one key")).isEqualTo(warns);
    }
}
