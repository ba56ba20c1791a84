package io.rotamq.testkit.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** One Kafka node on loopback that is both broker and controller. */
public final class KafkaProcess {
    private final Workspace workspace;
    private final List<String> command;
    private final int port = FreePort.take();
    private Child process;

    /**
     * @param java the command of a JVM with Kafka on its class path
     * @param listeners besides the plain one, such as {@code SSL://127.0.0.1:9093}
     * @param settings further lines of its configuration
     */
    public KafkaProcess(
            Workspace workspace, List<String> java, List<String> listeners, List<String> settings)
            throws IOException {
        this.workspace = workspace;
        Path data = Files.createTempDirectory(workspace.directory(), "kafka");
        String controller = "127.0.0.1:" + FreePort.take();
        List<String> all =
                Commands.of("PLAINTEXT://" + address(), "CONTROLLER://" + controller, listeners);
        Path file =
                Files.write(
                        data.resolve("server.properties"),
                        Commands.of(
                                "process.roles=broker,controller",
                                "node.id=1",
                                "listeners=" + String.join(",", all),
                                "controller.listener.names=CONTROLLER",
                                "controller.quorum.voters=1@" + controller,
                                "log.dirs=" + data.resolve("log"),
                                "offsets.topic.replication.factor=1",
                                "offsets.topic.num.partitions=1",
                                settings));
        workspace.run(
                Commands.of(
                        java,
                        Commands.words(
                                "kafka.tools.StorageTool format -t bWVhc3VyZS1zdHJlYW1zAA -c"),
                        file));
        command = Commands.of(java, "kafka.Kafka", file);
        process = launch();
    }

    /** Has Maven fetch the Kafka that bench/rivals names, which is on no module's class path. */
    public static String classPath(Workspace workspace, Path root) throws IOException {
        Path listing = workspace.directory().resolve("kafka.classpath");
        workspace.run(
                Commands.maven(
                        root.toAbsolutePath().resolve("bench/rivals"),
                        "-Pkafka",
                        "dependency:build-classpath",
                        "-Dmdep.outputFile=" + listing));
        return Files.readString(listing);
    }

    /** Of its plain listener. */
    public String address() {
        return "127.0.0.1:" + port;
    }

    public Child process() {
        return process;
    }

    /** After its process has ended. */
    public void restart() throws IOException {
        process = launch();
    }

    private Child launch() throws IOException {
        Child started = workspace.spawn("kafka", command);
        started.await("Kafka to listen", () -> listens(port));
        return started;
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }
}
