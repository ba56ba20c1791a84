package io.rotamq.access;

import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A third-party server from a system package, run on loopback. */
record SystemServer(Process process) implements AutoCloseable {
    /** Returns when the port accepts connections. The output goes to a log in the directory. */
    static SystemServer start(Path directory, int port, String program, String... arguments)
            throws IOException {
        Path debian = Path.of("/usr/sbin", program); // not on the PATH of ordinary users
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addFirst(Files.exists(debian) ? debian.toString() : program);
        Path log = directory.resolve(program + ".log");
        Process process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            await().atMost(RawClient.PATIENCE)
                    .pollInterval(Duration.ofMillis(10))
                    .failFast(() -> !process.isAlive())
                    .ignoreExceptions()
                    .untilAsserted(() -> RawClient.connect(port).close());
        } catch (RuntimeException e) {
            process.destroyForcibly();
            throw new IOException(program + " did not start: " + Files.readString(log), e);
        }
        return new SystemServer(process);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
