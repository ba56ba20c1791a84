package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.config.settings.ClusterSettings.Etcd;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The settings under {@code cluster.etcd}. */
final class ClusterEtcdOptions {
    static final Setting<String> ENDPOINTS =
            Setting.of(
                    "cluster.etcd.endpoints",
                    ValueTypes.commaSeparated(),
                    "127.0.0.1:2379",
                    "The addresses of etcd: `host:port` or URLs, separated by commas.");
    static final Setting<String> USER =
            Setting.of(
                    "cluster.etcd.user",
                    ValueTypes.text(),
                    "",
                    "The user name, if etcd requires authentication.");
    static final Setting<String> PASSWORD =
            Setting.of(
                            "cluster.etcd.password",
                            ValueTypes.secret(),
                            "",
                            "The password of that user. Never shown. Prefer the environment to the"
                                    + " command line.")
                    .with(Caveat.needs("cluster.etcd.user"));
    static final Setting<Optional<Path>> CA =
            Setting.of(
                    "cluster.etcd.ca",
                    ValueTypes.file(),
                    "",
                    "The PEM file with the CA certificates that verify etcd. Setting it enables"
                            + " TLS.");
    static final Setting<Optional<Path>> CERTIFICATE =
            Setting.of(
                    "cluster.etcd.certificate",
                    ValueTypes.file(),
                    "",
                    "The PEM file with the client certificate for etcd.");
    static final Setting<Optional<Path>> KEY =
            Setting.of(
                    "cluster.etcd.private-key",
                    ValueTypes.file(),
                    "",
                    "The PEM file with its private key (PKCS#8, PKCS#1 or SEC1).");
    static final Setting<String> KEY_PASSWORD =
            Setting.of(
                            "cluster.etcd.private-key-password",
                            ValueTypes.secret(),
                            "",
                            "The password of an encrypted key. Never shown.")
                    .with(Caveat.needs("cluster.etcd.private-key"));
    static final Setting<Duration> LEASE_TTL =
            Setting.of(
                    "cluster.etcd.lease-ttl",
                    NumericTypes.duration(Duration.ofSeconds(2), Duration.ofMinutes(5)),
                    "3s",
                    "How long a node may be out of contact with etcd before it counts as lost, in"
                            + " whole seconds.");

    static final List<Setting<?>> SETTINGS =
            List.of(ENDPOINTS, USER, PASSWORD, CA, CERTIFICATE, KEY, KEY_PASSWORD, LEASE_TTL);

    private ClusterEtcdOptions() {}

    static Etcd of(Values values) {
        List<String> endpoints =
                Arrays.stream(values.get(ENDPOINTS).split(",", -1))
                        .map(String::strip)
                        .filter(endpoint -> !endpoint.isEmpty())
                        .toList();
        return new Etcd(
                endpoints,
                values.get(USER),
                values.get(PASSWORD),
                values.get(CA).orElse(null),
                values.get(CERTIFICATE).orElse(null),
                values.get(KEY).orElse(null),
                values.get(KEY_PASSWORD).isEmpty() ? null : values.get(KEY_PASSWORD),
                values.get(LEASE_TTL));
    }

    static void check(Etcd etcd, Values values) throws ConfigurationException {
        if (etcd.endpoints().isEmpty()) {
            throw values.conflict(ENDPOINTS, "one or more host:port are needed");
        }
        values.requireTogether(CERTIFICATE, KEY);
    }
}
