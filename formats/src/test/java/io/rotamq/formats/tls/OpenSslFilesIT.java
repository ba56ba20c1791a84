package io.rotamq.formats.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.formats.tls.CertificateAuthority.Usage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys, certificates and names, as the installed OpenSSL writes them. */
class OpenSslFilesIT {
    private static final String PASSWORD = "pässwörd ✓";
    private static final String ENCRYPT = " -passout file:password -out out.key";

    @TempDir private static Path directory;

    @BeforeAll
    static void makeKeys() throws IOException {
        Files.writeString(directory.resolve("password"), PASSWORD);
        shell("openssl ecparam -genkey -name prime256v1 -out ec.key; openssl genrsa -out rsa.key");
        shell("for k in ec rsa; do openssl req -x509 -key $k.key -out $k.pem -subj /CN=$k; done");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-v2 des3",
                "-v2 aes128 -v2prf hmacWithSHA1",
                "-v2 aes192 -v2prf hmacWithSHA384",
                "-v2 aes256",
                "-v2 aes256 -v2prf hmacWithSHA512",
                "-v2 camellia256",
                "-v2 aria128",
                "-scrypt",
                "-v1 PBE-SHA1-3DES"
            })
    void opensAnEncryptedPkcs8Key(String cipher) throws IOException {
        shell("openssl pkcs8 -topk8 -in ec.key " + cipher + ENCRYPT);
        assertOpensOnlyWithItsPassword("ec.pem");
    }

    @ParameterizedTest
    @ValueSource(strings = {"des3", "aes128", "aes192", "aes256", "camellia128", "aria256"})
    void opensAKeyWithTraditionalEncryption(String cipher) throws IOException {
        for (String type : new String[] {"ec", "rsa"}) {
            shell("openssl pkey -traditional -in %s.key -%s".formatted(type, cipher) + ENCRYPT);
            shell("grep DEK-Info out.key && sed -i 's/$/\\r/' out.key");
            assertOpensOnlyWithItsPassword(type + ".pem");
        }
    }

    /** So a node replaces it at its first start, and not only when it is due. */
    @Test
    void aListenersCertificateIsNotCurrentUntilItsAddressesAreDnsNamesToo() throws IOException {
        CertificateAuthority ca =
                CertificateAuthority.read(directory.resolve("ec.pem"), directory.resolve("ec.key"));
        List<String> hosts = List.of("192.0.2.7", "mqtt.example");
        Instant now = Instant.now();
        Duration day = Duration.ofDays(1);
        var without = ca.issue("n1", Usage.CLIENT_AND_SERVER, hosts, now, day).certificate();
        var with = ca.issue("n1", Usage.SERVER, hosts, now, day).certificate();

        assertThat(ca.isCurrent(List.of(without), Usage.SERVER, hosts, now)).isFalse();
        assertThat(ca.isCurrent(List.of(with), Usage.SERVER, hosts, now)).isTrue();
    }

    private static void assertOpensOnlyWithItsPassword(String certificate) throws IOException {
        assertThat(read(certificate, "out.key", PASSWORD).chain()).hasSize(1);
        assertThatThrownBy(() -> read(certificate, "out.key", "wrong"))
                .hasMessageEndingWith("out.key: the key cannot be decrypted with this password");
        assertThatThrownBy(() -> read(certificate, "out.key", null))
                .hasMessageContaining("out.key: the key is encrypted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ed25519", "ed448", "rsa-pss", "ec -pkeyopt ec_paramgen_curve:P-384"})
    void opensTheKeyThatReqMakes(String type) throws IOException {
        shell(
                "openssl req -x509 -subj /CN=x -passout file:password -keyout out.key -out out.pem"
                        + " -newkey "
                        + type);
        assertOpensOnlyWithItsPassword("out.pem");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cp ec.key k; cp ec.pem c",
                "openssl pkey -traditional -text -in rsa.key -out k; openssl x509 -text -in rsa.pem"
                        + " -out c",
                "openssl pkey -in rsa.key -outform DER -out k; openssl x509 -in rsa.pem -outform"
                        + " DER -out c",
                "openssl ec -in ec.key -outform DER -out k; openssl crl2pkcs7 -nocrl -certfile"
                        + " ec.pem -out c",
                "cp ec.key k; openssl x509 -in ec.pem -addtrust serverAuth -out c",
                "cat ec.pem ec.key | sed 's/^/  /' > k; cp k c",
                "cat rsa.pem ec.pem ec.key > k; cp k c",
                "openssl pkcs12 -export -in ec.pem -inkey ec.key -passout pass: | openssl pkcs12"
                        + " -nodes -passin pass: -out k; cp k c"
            })
    void opensAKeyAndItsCertificateInAnyLayout(String commands) throws IOException {
        shell(commands);
        PemReader.Credentials own = read("c", "k", "not needed");
        assertThat(own.chain().getFirst().getPublicKey().getAlgorithm())
                .isEqualTo(own.key().getAlgorithm());
    }

    @Test
    void refusesACaThatIsMarkedAsRejected() throws IOException {
        shell("openssl x509 -in ec.pem -addreject clientAuth -out c");
        assertThatThrownBy(() -> PemReader.certificates(directory.resolve("c")))
                .hasMessageContaining("rejected uses");
    }

    @Test
    void doesNotBlameThePasswordForAnUnsupportedCipher() throws IOException {
        shell("openssl pkey -traditional -in ec.key -sm4" + ENCRYPT);
        assertThatThrownBy(() -> read("ec.pem", "out.key", PASSWORD))
                .hasMessageContainingAll("SM4-CBC", "openssl pkcs8 -topk8");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/C=DE/O=Fleet/CN=d1/name=EasyRSA/emailAddress=a@b.example",
                "/organizationIdentifier=VATDE-1/businessCategory=x/jurisdictionC=DE/serialNumber=7",
                "/description=a/initials=b/pseudonym=c/role=d/title=e/street=f/postalCode=g/GN=h/SN=i",
                "/DC=com/DC=example/UID=7/unstructuredName=n/dnQualifier=q/mail=m/generationQualifier=II",
                "/O=Müller, Söhne \\+ Co/CN=設備",
                "/O=#a=b#c/OU= x /CN=\"<a>;\\\\",
                "/O=Fleet/CN=d1+serialNumber=7+OU=z"
            })
    void printsASubjectAsOpenSslDoes(String subject) throws IOException {
        Files.writeString(directory.resolve("subject"), subject);
        shell("openssl req -x509 -utf8 -key ec.key -out c -subj \"$(cat subject)\"");
        X509Certificate certificate = PemReader.certificates(directory.resolve("c"))[0];
        assertThat(
                        "subject="
                                + DistinguishedNames.rfc2253(certificate.getSubjectX500Principal())
                                + "\n")
                .isEqualTo(shell("openssl x509 -in c -noout -subject -nameopt RFC2253"));
    }

    private static PemReader.Credentials read(
            String certificate, String key, @Nullable String password) throws IOException {
        return PemReader.credentials(
                directory.resolve(certificate), directory.resolve(key), password);
    }

    private static String shell(String commands) throws IOException {
        Process process =
                new ProcessBuilder("sh", "-ec", commands)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = process.inputReader(StandardCharsets.UTF_8).readAllAsString();
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
        return output;
    }
}
