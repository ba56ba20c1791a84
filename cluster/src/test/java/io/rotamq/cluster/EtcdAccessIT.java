package io.rotamq.cluster;

import static io.rotamq.cluster.Node.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.cluster.EtcdSettings.Login;
import io.rotamq.cluster.EtcdSettings.Tls;
import io.rotamq.cluster.etcd.EtcdOptions;
import io.rotamq.core.cluster.registry.Registry.State;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An etcd that does not let everybody in. */
class EtcdAccessIT {
    @TempDir private Path directory;

    @Test
    void logsInAsAUserWhoMayOnlyUseItsPrefix() {
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                EtcdUser root = EtcdUser.of(etcd)) {
            root.requireUser("broker", "secret", "/rotamq/");
            try (Node node = Node.of(settings(etcd, null, new Login("broker", "secret")));
                    Node wrong = Node.begin(settings(etcd, null, new Login("broker", "guess")));
                    Node nobody = Node.begin(settings(etcd, null, null))) {
                node.put("a", "1", true);
                until(() -> node.replica.values().equals(Map.of("a", "1")));
                until(() -> trouble(wrong).contains("authentication failed"));
                until(() -> trouble(nobody).contains("user name is empty"));
                assertThat(wrong.isServing() || nobody.isServing()).isFalse();
            }
        }
    }

    @Test
    void logsInAgainWhenItsTokenIsNoLongerKnown() {
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                EtcdUser root = EtcdUser.of(etcd)) {
            root.requireUser("broker", "secret", "/rotamq/");
            try (Node node = Node.of(settings(etcd, null, new Login("broker", "secret")))) {
                node.put("a", "1", false);
                etcd.kill();
                etcd.restart();
                until(() -> node.isServing() && node.replica.snapshots() >= 2);
                node.put("b", "1", false);
                until(() -> node.replica.values().size() == 2);
            }
        }
    }

    /** Both show a certificate. */
    @Test
    void speaksEncrypted() throws IOException, InterruptedException {
        Pem server = Pem.make(directory, "etcd");
        Pem client = Pem.make(directory, "node");
        String[] options = {
            "--cert-file=" + server.certificate(),
            "--key-file=" + server.key(),
            "--client-cert-auth",
            "--trusted-ca-file=" + client.certificate()
        };
        try (EtcdProcess etcd = EtcdProcess.startEncrypted(directory, options)) {
            Tls shown = new Tls(server.certificate(), client.certificate(), client.key());
            Tls hidden = new Tls(server.certificate(), null, null);
            Tls stranger = new Tls(client.certificate(), client.certificate(), client.key());
            try (Node node = Node.of(settings(etcd, shown, null));
                    Node without = Node.begin(settings(etcd, hidden, null));
                    Node distrusting = Node.begin(settings(etcd, stranger, null))) {
                node.put("a", "1", true);
                until(() -> node.replica.values().equals(Map.of("a", "1")));
                until(() -> !trouble(without).equals("not connected yet"));
                until(() -> !trouble(distrusting).equals("not connected yet"));
                assertThat(without.isServing() || distrusting.isServing()).isFalse();
            }
        }
    }

    @Test
    void refusesEndpointsThatAreNone() {
        for (String wrong : List.of("", "ftp://host:1", "http://host/path", "host:port", "a b")) {
            assertThatThrownBy(() -> EtcdSettings.of(List.of(wrong)))
                    .as(wrong)
                    .isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> EtcdSettings.of(List.of()))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(EtcdSettings.of(List.of("host", "https://[::1]:99")).options().endpoints())
                .hasToString("[host:2379, [::1]:99]")
                .extracting(EtcdOptions.Endpoint::encrypted)
                .containsExactly(false, true);
    }

    private static EtcdSettings settings(
            EtcdProcess etcd, @Nullable Tls tls, @Nullable Login login) {
        return new EtcdSettings(
                List.of(etcd.endpoint()),
                tls,
                login,
                "/rotamq/",
                EtcdSettings.LEASE_SECONDS,
                Duration.ofSeconds(2));
    }

    private static String trouble(Node node) {
        return node.registry.state() instanceof State.Unreachable(String reason) ? reason : "";
    }
}
