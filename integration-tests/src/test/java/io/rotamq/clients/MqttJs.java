package io.rotamq.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;

/** mqtt.js in a Node process, driven through a script of ours by lines of text. */
final class MqttJs implements ForeignClient {
    private static final Path SCRIPTS = Path.of("src/test/js");

    private final Inbox inbox = new Inbox();
    private final Program program;

    MqttJs(Address address, int protocolVersion) {
        assertThat(SCRIPTS.resolve("node_modules/mqtt"))
                .as("./check clients installs it")
                .isDirectory();
        Certificate certificate = address.certificate();
        List<String> command =
                List.of(
                        "node",
                        SCRIPTS.resolve("client.js").toString(),
                        address.transport().jsUri(address.port()),
                        address.clientId(),
                        String.valueOf(protocolVersion),
                        certificate == null ? "" : certificate.certificate().toString(),
                        String.valueOf(address.lasting() ? Address.SESSION_EXPIRY : 0));
        program = new Program(command, line -> Lines.take(line, inbox));
        program.expect("connected");
    }

    @Override
    public void subscribe(String filter, int qos) {
        program.type("subscribe\t%d\t%s".formatted(qos, filter));
        program.expect("done");
    }

    @Override
    public void publish(String topic, String payload, int qos) {
        program.type("publish\t%d\t%s\t%s".formatted(qos, topic, payload));
        program.expect("done");
    }

    @Override
    public Inbox inbox() {
        return inbox;
    }

    @Override
    public void close() {
        program.type("end");
        program.succeed();
    }
}
