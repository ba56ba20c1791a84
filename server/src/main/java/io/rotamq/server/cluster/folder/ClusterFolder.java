package io.rotamq.server.cluster.folder;

import io.rotamq.api.Role;
import io.rotamq.formats.address.Peer;
import io.rotamq.formats.tls.CertificateAuthority;
import io.rotamq.server.admin.access.TokensFile;
import io.rotamq.server.security.SecretFile;
import io.rotamq.server.security.UsersFile;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/** Writes the folder that every node of a cluster starts from. Nodes only read it. */
public final class ClusterFolder {
    public static final String CONFIGURATION = "rotamq.yaml";
    public static final String CLUSTER_CA = "cluster-ca.pem";
    public static final String CLIENT_CA = "client-ca.pem";
    public static final String USER = "app";

    /** Where the Debian package and the image let the broker write. */
    static final String SERVICE_DATA = "/var/lib/rotamq/data";

    private static final String CLUSTER_KEY = "cluster-ca.key";
    private static final String CLIENT_KEY = "client-ca.key";
    private static final String USERS = "users";
    private static final String TOKENS = "tokens";

    /** The configuration comes last, so that no node starts from an unfinished folder. */
    private static final List<String> FILES =
            List.of(CLUSTER_CA, CLUSTER_KEY, CLIENT_CA, CLIENT_KEY, USERS, TOKENS, CONFIGURATION);

    /** Devices in the field cannot be given a new CA. */
    private static final Duration CA_VALIDITY = Duration.ofDays(30 * 365);

    /** The password is random, so more would only slow logins down. */
    private static final int ITERATIONS = 1_000;

    /** What the folder holds only as hashes. */
    public record Secrets(String token, String password) {
        /** Omits both, because records are logged. */
        @Override
        public String toString() {
            return "Secrets";
        }
    }

    private ClusterFolder() {}

    /** The files of a cluster folder that are in that directory. */
    public static List<String> existing(Path folder) {
        return FILES.stream()
                .filter(name -> Files.exists(folder.resolve(name), LinkOption.NOFOLLOW_LINKS))
                .toList();
    }

    /** Beside the folder, unless that is in {@code /etc}, which holds no data. */
    static Path defaultData(Path folder) {
        return Path.of(
                folder.toAbsolutePath().normalize().startsWith("/etc") ? SERVICE_DATA : "../data");
    }

    /**
     * Writes all files or none, and replaces none.
     *
     * @param hosts for {@code tls.ca.hosts}
     */
    public static Secrets create(Path folder, List<Peer> peers, List<String> hosts)
            throws IOException {
        return create(folder, peers, hosts, defaultData(folder));
    }

    /** The same with {@code node.data}, which is absolute or relative to the folder. */
    static Secrets create(Path folder, List<Peer> peers, List<String> hosts, Path data)
            throws IOException {
        Path draft = Files.createTempDirectory(Files.createDirectories(folder), ".init");
        List<Path> moved = new ArrayList<>();
        try {
            Secrets secrets = write(draft, peers, hosts, data);
            for (String name : FILES) {
                moved.add(Files.move(draft.resolve(name), folder.resolve(name)));
            }
            moved.clear();
            return secrets;
        } finally {
            for (Path file : moved) {
                Files.delete(file);
            }
            DurableFiles.delete(draft);
        }
    }

    private static Secrets write(Path folder, List<Peer> peers, List<String> hosts, Path data)
            throws IOException {
        String id = random(4);
        authority(
                "RotaMQ cluster CA " + id, folder.resolve(CLUSTER_CA), folder.resolve(CLUSTER_KEY));
        authority("RotaMQ client CA " + id, folder.resolve(CLIENT_CA), folder.resolve(CLIENT_KEY));
        String password = random(16);
        UsersFile.set(
                folder.resolve(USERS), USER, password.getBytes(StandardCharsets.UTF_8), ITERATIONS);
        String token = TokensFile.create(folder.resolve(TOKENS), "admin", Role.ADMIN);
        DurableFiles.write(
                folder.resolve(CONFIGURATION),
                """
                # The same on every node. Paths are relative to this file.
                node:
                  data: '%s'    # each node's own; another directory is another disk
                cluster:
                  peers:    # NAME=HOST:PORT; a peer uses eight ports from PORT
                %s
                  ca:       # signs nodes
                    certificate: cluster-ca.pem
                    private-key: cluster-ca.key
                tls:
                  enabled: true
                  host: 0.0.0.0
                  client-certificate: optional
                  ca:       # signs the listeners and devices
                    certificate: client-ca.pem
                    private-key: client-ca.key
                %s
                security:
                  allow-anonymous: false
                  users-file: users
                  certificate-identity: cn
                admin:
                  host: 0.0.0.0
                  tokens-file: tokens
                  tls:
                    enabled: true
                """
                        .formatted(
                                data.toString().replace("'", "''"),
                                peers.stream()
                                        .map(peer -> "    - " + peer)
                                        .collect(
                                                Collectors.joining(
                                                        "\n",
                                                        "",
                                                        peers.size() == 2
                                                                ? "\n  replicas: 2"
                                                                : "")),
                                hosts.isEmpty()
                                        ? "    # hosts: mqtt.example.com    # further names of the"
                                                + " listeners"
                                        : "    hosts: \"" + String.join(",", hosts) + '"'));
        return new Secrets(token, password);
    }

    private static void authority(String name, Path certificate, Path key) throws IOException {
        CertificateAuthority.Issued own =
                CertificateAuthority.create(name, Instant.now(), CA_VALIDITY).own();
        DurableFiles.write(certificate, own.certificatePem());
        SecretFile.write(key, own.keyPem());
    }

    private static String random(int bytes) {
        byte[] random = new byte[bytes];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }
}
