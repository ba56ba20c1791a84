package io.rotamq.storage.cold;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The AWS SDK's default credentials chain against a mock of STS and S3 on loopback. The chain reads
 * the environment, so it runs in a child process, which has no other credentials, no instance
 * metadata service and no DNS.
 */
@Timeout(120)
class DefaultCredentialsIT {
    private static final String ROLE = "arn:aws:iam::123456789012:role/archive";

    private final List<String> stsRequests = new CopyOnWriteArrayList<>();
    private final List<String> uploadCredentials = new CopyOnWriteArrayList<>();
    @TempDir Path directory;
    private HttpServer server;

    /** Uploads one object to the endpoint that is its argument. */
    static final class Uploader {
        private Uploader() {}

        static void main(String[] args) throws IOException {
            S3ObjectStore.Bucket bucket =
                    new S3ObjectStore.Bucket("streams", "", URI.create(args[0]), "us-east-1");
            try (ObjectStore objects = new S3ObjectStore(bucket, null, Duration.ofMinutes(1))) {
                objects.put("a", new byte[1]);
            }
        }
    }

    @BeforeEach
    void startMock() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", this::assumeRole);
        server.createContext("/streams/", this::upload);
        server.start();
    }

    @AfterEach
    void stopMock() {
        server.stop(0);
    }

    @Test
    void uploadsWithAWebIdentity() throws IOException, InterruptedException {
        Path token = Files.writeString(directory.resolve("token"), "pod-token");

        runUploader(Map.of("AWS_ROLE_ARN", ROLE, "AWS_WEB_IDENTITY_TOKEN_FILE", token.toString()));

        assertThat(stsRequests)
                .singleElement()
                .asString()
                .contains("Action=AssumeRoleWithWebIdentity&", "WebIdentityToken=pod-token");
    }

    @Test
    void uploadsWithTheRoleThatAProfileAssumes() throws IOException, InterruptedException {
        Path config =
                Files.writeString(
                        directory.resolve("config"),
                        String.join(
                                "\n",
                                "[default]",
                                "role_arn = " + ROLE,
                                "source_profile = base",
                                "[profile base]",
                                "aws_access_key_id = BASEKEY",
                                "aws_secret_access_key = secret"));

        runUploader(Map.of("AWS_CONFIG_FILE", config.toString()));

        assertThat(stsRequests)
                .singleElement()
                .asString()
                .contains("Action=AssumeRole&", "Credential=BASEKEY/");
    }

    private void runUploader(Map<String, String> settings)
            throws IOException, InterruptedException {
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        Path output = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + Files.createFile(directory.resolve("hosts")),
                        "-Duser.home=" + directory,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Uploader.class.getName(),
                        endpoint);
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("AWS_EC2_METADATA_DISABLED", "true");
        environment.put("AWS_REGION", "us-east-1");
        environment.put("AWS_ENDPOINT_URL_STS", endpoint);
        environment.putAll(settings);
        Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            int status = process.waitFor();
            assertThat(status).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
        assertThat(uploadCredentials)
                .singleElement()
                .asString()
                .contains("Credential=TEMPORARYKEY/", "session-token");
    }

    private void assumeRole(HttpExchange exchange) throws IOException {
        try (exchange) {
            String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            stsRequests.add(form + " " + exchange.getRequestHeaders().getFirst("Authorization"));
            String action = form.replaceFirst(".*Action=(\\w+).*", "$1");
            byte[] body = stsResponse(action).getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private void upload(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            uploadCredentials.add(
                    exchange.getRequestHeaders().getFirst("Authorization")
                            + " "
                            + exchange.getRequestHeaders().getFirst("X-Amz-Security-Token"));
            exchange.sendResponseHeaders(200, -1);
        }
    }

    private static String stsResponse(String action) {
        return """
        <%1$sResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><%1$sResult>
          <Credentials>
            <AccessKeyId>TEMPORARYKEY</AccessKeyId>
            <SecretAccessKey>secret</SecretAccessKey>
            <SessionToken>session-token</SessionToken>
            <Expiration>%2$s</Expiration>
          </Credentials>
          <AssumedRoleUser>
            <Arn>arn:aws:sts::123456789012:assumed-role/archive/test</Arn>
            <AssumedRoleId>ROLEID:test</AssumedRoleId>
          </AssumedRoleUser>
        </%1$sResult></%1$sResponse>
        """
                .formatted(action, Instant.now().plusSeconds(3_600));
    }
}
