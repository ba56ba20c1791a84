package io.rotamq.server.cluster.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.LoadedConfiguration;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.settings.ClusterSettings;
import io.rotamq.config.settings.Configuration;
import io.rotamq.formats.tls.CertificateAuthority;
import io.rotamq.formats.tls.PemReader;
import io.rotamq.server.cli.Cli;
import io.rotamq.server.group.WorkerCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code rotamq cluster init}, what its folder implies, and the certificates issued from it. */
class ClusterFolderIT {
    private static final String PEERS = "n1=one.example,n2=two.example:9000,n3=[2001:db8::3]";

    @TempDir private Path directory;
    private Path folder;
    private String printed;

    @BeforeEach
    void init() {
        folder = directory.resolve("conf");
        printed =
                Cli.output(
                        "cluster",
                        "init",
                        "--peers",
                        PEERS,
                        "--hosts",
                        "mqtt.example",
                        "--output",
                        folder.toString());
    }

    private LoadedConfiguration read(String... settings) throws ConfigurationException {
        return ConfigurationReader.read(
                folder.resolve("rotamq.yaml"),
                Map.of("ROTAMQ_NODE_DATA", directory.resolve("data").toString()),
                Stream.of(settings).map(Assignment::set).toList());
    }

    @Test
    void printsTheSecretsStoresOnlyTheirHashesAndKeepsTheKeysPrivate() throws IOException {
        String token = printed.replaceFirst("(?s).*admin token: +(\\S+).*", "$1");
        String password = printed.replaceFirst("(?s).*password: +(\\S+).*", "$1");

        assertThat(token).startsWith("rmq_");
        assertThat(password).hasSize(32);
        assertThat(printed)
                .contains("rotamq start --config " + folder + "/rotamq.yaml --set cluster.node=n3");
        try (Stream<Path> files = Files.list(folder)) {
            assertThat(files)
                    .hasSize(7)
                    .allSatisfy(file -> assertThat(file).content().doesNotContain(token, password));
        }
        for (String secret : List.of("cluster-ca.key", "client-ca.key", "users", "tokens")) {
            assertThat(
                            PosixFilePermissions.toString(
                                    Files.getPosixFilePermissions(folder.resolve(secret))))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void theCommandForAWorkerNamesThePeersTheCaAndALogin() throws Exception {
        var configuration = read("cluster.node=n1").configuration();
        assertThat(new WorkerCommand(configuration, configuration::security).options())
                .isEqualTo(
                        " --broker 'one.example:8883,two.example:8883,[2001:db8::3]:8883' --ca-file"
                                + " "
                                + folder.resolve("client-ca.pem")
                                + " --username USER --password-file FILE");
    }

    @Test
    void theDataIsBesideTheFolderWhateverTheWorkingDirectory() throws Exception {
        assertThat(dataOf(folder)).isEqualTo(directory.resolve("data"));
        assertThat(printed).contains("keeps its data in ../data, relative to the folder");
        assertThat(ClusterFolder.defaultData(Path.of("/etc/rotamq")))
                .hasToString("/var/lib/rotamq/data");
    }

    @Test
    void aChosenDataDirectoryIsWrittenAndPeersOnOneHostGetOneEach() throws Exception {
        Path other = directory.resolve("other");
        Path data = directory.resolve("node's #1");

        String steps =
                Cli.output(
                        "cluster",
                        "init",
                        "--peers=n1=one.example,n2=one.example:7893",
                        "--output=" + other,
                        "--data=" + data);

        assertThat(dataOf(other)).isEqualTo(data);
        assertThat(steps).contains("--data '" + directory + "/node'\\''s #1-n2'");
    }

    private static Path dataOf(Path folder) throws ConfigurationException {
        return ConfigurationReader.read(
                        folder.resolve("rotamq.yaml"),
                        Map.of(),
                        List.of(Assignment.set("cluster.node=n1")))
                .configuration()
                .node()
                .data();
    }

    @Test
    void aSecondRunOverwritesNothing() throws IOException {
        byte[] before =
                PemReader.fingerprint(folder.resolve("cluster-ca.key"), folder.resolve("tokens"));
        Files.delete(folder.resolve("rotamq.yaml"));

        Cli again = Cli.run("cluster", "init", "--peers", "a=b", "--output", folder.toString());

        assertThat(again.status()).isEqualTo(2);
        assertThat(again.err()).contains("already has cluster-ca.pem", "nothing was written");
        assertThat(
                        PemReader.fingerprint(
                                folder.resolve("cluster-ca.key"), folder.resolve("tokens")))
                .isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    10.0.0.1 | expected NAME=HOST[:PORT]
                    a=fd00::1 | IPv6 address in brackets
                    a=https://one | expected NAME=HOST[:PORT]
                    a b=one | a name has up to 64
                    a=0.0.0.0 | at which the others reach it
                    a=10.0.0.256 | at which the others reach it
                    a=10.1 | at which the others reach it
                    a=one:65530 | the first port is from 1 to 65528
                    a=one,a=two | two peers are named a
                    a=one,b=ONE:7890 | write b=one:7893
                    , | expected NAME=HOST[:PORT]
                    """)
    void badPeersAreRefusedWithTheCause(String peers, String cause) {
        Cli run =
                Cli.run(
                        "cluster",
                        "init",
                        "--peers",
                        peers,
                        "--output",
                        directory.resolve("bad").toString());

        assertThat(run.status()).isEqualTo(2);
        assertThat(run.err()).contains(cause);
        assertThat(directory.resolve("bad")).doesNotExist();
    }

    @Test
    void aPeerGetsThreeReplicasItsPortsAndMutualTlsWithoutAWarning() throws Exception {
        LoadedConfiguration loaded = read("cluster.node=n2");
        ClusterSettings cluster = loaded.configuration().cluster();

        assertThat(loaded.warnings()).isEmpty();
        assertThat(loaded.configuration().security().acceptsAnonymous()).isFalse();
        assertThat(cluster.replication().replicas()).isEqualTo(3);
        assertThat(cluster.link().advertise()).isEqualTo("two.example:9000");
        assertThat(cluster.replication().port()).isEqualTo(9001);
        assertThat(cluster.etcd().endpoints())
                .containsExactly(
                        "https://two.example:9002",
                        "https://one.example:7885",
                        "https://[2001:db8::3]:7885");
        assertThat(cluster.etcd().ca())
                .isEqualTo(cluster.link().ca())
                .isEqualTo(folder.resolve("cluster-ca.pem"));
        assertThat(cluster.peers().supervisedEtcd()).isTrue();
    }

    @Test
    void anyWrittenEndpointsMeanAnExternalEtcdWithItsOwnTls() throws Exception {
        ClusterSettings cluster =
                read("cluster.etcd.endpoints=127.0.0.1:2379").configuration().cluster();

        assertThat(cluster.peers().supervisedEtcd()).isFalse();
        assertThat(cluster.etcd().certificate()).isNull();
    }

    @Test
    void configCheckNamesClusterPeersForReplicasWithoutThem() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("rotamq.yaml"),
                        "cluster: {enabled: true, node: n1, replicas: 3}");

        Cli check = Cli.run("config", "check", file.toString());

        assertThat(check.status()).isZero();
        assertThat(check.err())
                .contains("found a second cluster", "list the nodes in cluster.peers");
    }

    @Test
    void peersWithoutCertificatesAreRefused() {
        List<Assignment> peers = List.of(Assignment.set("cluster.peers=a=one"));

        assertThatThrownBy(() -> ConfigurationReader.read(null, Map.of(), peers))
                .hasMessageContaining("etcd needs mutual TLS");
    }

    @Test
    void oneCaForNodesAndDevicesIsRefused() {
        assertThatThrownBy(() -> read("cluster.link.ca=" + folder.resolve("client-ca.pem")))
                .hasMessageContaining("separate CAs");
        assertThatThrownBy(() -> read("tls.client-ca=" + folder.resolve("cluster-ca.pem")))
                .hasMessageContaining("separate CAs");
    }

    @Test
    void onlyTheNodesCertificateIsValidBetweenNodesAndOnlyADevicesAsALogin() throws Exception {
        Configuration configuration = read("cluster.node=n1").configuration();
        OwnCertificates.start(configuration).close();
        X509Certificate[] node =
                PemReader.certificates(configuration.cluster().link().certificate());
        X509Certificate[] listener = PemReader.certificates(configuration.tls().certificate());
        X509Certificate[] device = {
            configuration
                    .authorities()
                    .clients()
                    .read()
                    .issue(
                            "n1",
                            CertificateAuthority.Usage.CLIENT,
                            List.of(),
                            Instant.now(),
                            Duration.ofDays(1))
                    .certificate()
        };
        X509TrustManager nodes =
                (X509TrustManager) PemReader.trustManagers(configuration.cluster().link().ca())[0];
        X509TrustManager clients =
                (X509TrustManager) PemReader.trustManagers(configuration.tls().clientCa())[0];

        assertThat(List.of(node, listener, device))
                .map(chain -> accepts(nodes, chain))
                .containsExactly(true, false, false);
        assertThat(List.of(node, listener, device))
                .map(chain -> accepts(clients, chain))
                .containsExactly(false, false, true);
        assertThat(listener[0].getSubjectAlternativeNames())
                .map(name -> String.valueOf(name.get(1)))
                .contains("one.example", "mqtt.example", "localhost");
    }

    private static boolean accepts(X509TrustManager trust, X509Certificate[] chain) {
        try {
            trust.checkClientTrusted(chain, "EC");
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    @Test
    void certificatesAreRenewedAfterAThirdAndKeptWhileTheCaIsUnreadable() throws Exception {
        Configuration configuration = read("cluster.node=n1").configuration();
        Path file = configuration.cluster().link().certificate();
        Instant start = Instant.now();
        AtomicReference<Instant> now = new AtomicReference<>(start);
        try (OwnCertificates own = new OwnCertificates(configuration, now::get)) {
            own.renew();
            String first = Files.readString(file);
            now.set(start.plus(Duration.ofDays(29)));
            own.renew();
            assertThat(file).hasContent(first);

            now.set(start.plus(Duration.ofDays(31)));
            own.renew();
            assertThat(PemReader.certificates(file)[0].getNotAfter().toInstant())
                    .isAfter(start.plus(Duration.ofDays(120)));

            Files.delete(folder.resolve("cluster-ca.key"));
            own.renew();
            assertThat(own.problem()).contains("cannot issue", "cluster-ca.key");
            now.set(start.plus(Duration.ofDays(122)));
            assertThatThrownBy(own::renew).hasMessageContaining("cluster-ca.key");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-20_000, -200, -1})
    void aClockThatIsBehindReplacesNoCertificate(int days) throws Exception {
        Path file = renewAt(0, "cluster.node=n1");
        String good = Files.readString(file);

        renewAt(days, "cluster.node=n1");

        assertThat(file).hasContent(good);
    }

    @ParameterizedTest
    @ValueSource(ints = {-200, 45, 200})
    void whatIsIssuedUnderAWrongClockIsValidAsLongAsWhatItReplaces(int days) throws Exception {
        renewAt(0, "cluster.node=n1");
        renewAt(days, "cluster.node=n1");
        String[] moved = {"cluster.node=n1", "cluster.peers=n1=moved.example"};

        Path file = renewAt(days, moved);

        X509Certificate issued = PemReader.certificates(file)[0];
        assertThat(issued.getSubjectAlternativeNames()).contains(List.of(2, "moved.example"));
        assertThat(issued.getNotBefore().toInstant()).isBefore(Instant.now());
        assertThat(issued.getNotAfter().toInstant()).isAfter(inDays(89));
        for (int later : new int[] {days, 1}) {
            assertThat(PemReader.certificates(renewAt(later, moved))[0]).isEqualTo(issued);
        }
    }

    @Test
    void yearsOfRenewalsDoNotLengthenACertificate() throws Exception {
        Path file = renewAt(0, "cluster.node=n1");
        for (int days = 100; days <= 800; days += 100) {
            renewAt(days, "cluster.node=n1");
        }

        assertThat(PemReader.certificates(file)[0].getNotBefore().toInstant()).isAfter(inDays(699));
    }

    /** Starts a node whose clock is so many days ahead, and returns its certificate's file. */
    private Path renewAt(int days, String... settings) throws Exception {
        Configuration configuration = read(settings).configuration();
        try (OwnCertificates own = new OwnCertificates(configuration, () -> inDays(days))) {
            own.renew();
        }
        return configuration.cluster().link().certificate();
    }

    private static Instant inDays(int days) {
        return Instant.now().plus(Duration.ofDays(days));
    }

    @Test
    void aNewAddressGetsANewCertificate() throws Exception {
        OwnCertificates.start(read("cluster.node=n1").configuration()).close();
        Configuration moved =
                read("cluster.node=n1", "cluster.peers=n1=moved.example").configuration();

        OwnCertificates.start(moved).close();

        assertThat(
                        PemReader.certificates(moved.cluster().link().certificate())[0]
                                .getSubjectAlternativeNames())
                .contains(List.of(2, "moved.example"));
    }
}
