package io.rotamq.storage.cold;

import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.process.FreePort;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A SeaweedFS process on loopback. It creates a bucket at the first upload. */
public final class SeaweedFs implements AutoCloseable {
    public static final S3ObjectStore.Credentials CREDENTIALS =
            new S3ObjectStore.Credentials("test-access", "test-secret");
    public static final String BUCKET = "streams";

    private static final List<String> SERVICES = List.of("master", "volume", "filer", "s3");
    private static final String OPTIONS =
            "server -s3 -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false"
                    + " -s3.port.iceberg=0 -s3.config=s3.json -master.volumeSizeLimitMB=64"
                    + " -volume.max=32 -volume.minFreeSpace=0 -filer.localSocket=filer.sock"
                    + " -s3.localSocket=s3.sock -master.raftHashicorp";
    private static final String IDENTITIES =
            """
            {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
              "credentials": [{"accessKey": "test-access", "secretKey": "test-secret"}]}]}
            """;

    private final Map<String, Integer> ports = freePorts();
    private final Process process;
    private final URI endpoint;

    /** Starts the server, or skips the test if it is not installed. */
    public SeaweedFs(Path directory) throws IOException {
        System.setProperty("aws.disableEc2Metadata", "true");
        List<String> command = new ArrayList<>(List.of(executable()));
        command.addAll(List.of(OPTIONS.split(" ", -1)));
        ports.forEach((option, port) -> command.add("-" + option + "=" + port));
        endpoint = URI.create("http://127.0.0.1:" + ports.get("s3.port"));
        Files.writeString(directory.resolve("s3.json"), IDENTITIES);
        Path output = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of("HOME", directory.toString(), "AWS_EC2_METADATA_DISABLED", "true"));
        process = builder.start();
        try (ObjectStore objects = client(BUCKET, CREDENTIALS)) {
            await().atMost(Duration.ofMinutes(2))
                    .failFast(() -> !process.isAlive())
                    .ignoreExceptions()
                    .untilAsserted(() -> objects.put("ready", new byte[1]));
        } catch (RuntimeException e) {
            close();
            throw new IOException("SeaweedFS did not start:\n" + Files.readString(output), e);
        }
    }

    private static String executable() {
        Stream<Path> onPath =
                Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                        .map(each -> Path.of(each, "weed"));
        Optional<Path> found =
                Stream.concat(Stream.ofNullable(System.getenv("ROTAMQ_WEED")).map(Path::of), onPath)
                        .filter(Files::isRegularFile)
                        .findFirst();
        return found.orElseThrow(() ->
                        new IllegalStateException(
                                "SeaweedFS is missing: run ./check cold-tier, or set"
                                        + " ROTAMQ_WEED"))
                .toAbsolutePath()
                .toString();
    }

    private static Map<String, Integer> freePorts() {
        Map<String, Integer> ports = new HashMap<>();
        for (String service : SERVICES) {
            ports.put(service + ".port", FreePort.take());
            ports.put(service + ".port.grpc", FreePort.take());
        }
        return ports;
    }

    public URI endpoint() {
        return endpoint;
    }

    ObjectStore client(String bucket, S3ObjectStore.Credentials credentials) {
        return new S3ObjectStore(
                new S3ObjectStore.Bucket(bucket, "site a/", endpoint, "us-east-1"),
                credentials,
                Duration.ofSeconds(30));
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        // SeaweedFS has no option to put these sockets elsewhere.
        for (String service : SERVICES) {
            Files.deleteIfExists(
                    Path.of(
                            "/tmp",
                            "seaweedfs-"
                                    + service
                                    + "-grpc-"
                                    + ports.get(service + ".port.grpc")
                                    + ".sock"));
        }
    }
}
