package io.rotamq.robustness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A broker with a heap of 256 MiB and 4,096 descriptors. All the while a device publishes into a
 * durable group and a probe asks whether it is ready, and neither may notice what else is sent.
 */
final class SmallBroker implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final InetAddress STRANGER = InetAddress.ofLiteral("127.0.0.2");
    private static final int PATIENCE_MILLIS = 60_000;

    final String admin;
    final String publisher;
    final String otherPublisher;

    private final Path log;
    private final BrokerProcess process;
    private final RawClient device;
    private final Queue<Socket> open = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService watcher = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> watching;

    SmallBroker(Path directory) throws IOException {
        Path tokens = directory.resolve("tokens");
        admin = token(tokens, "admin --role admin");
        publisher = token(tokens, "first --role publisher --topic #");
        otherPublisher = token(tokens, "second --role publisher --topic #");
        log = directory.resolve("log");
        String limited = "exec prlimit --nofile=4096 env _JAVA_OPTIONS=-Xmx256m \"$@\" 2>\"$0\"";
        process =
                BrokerProcess.start(
                        List.of("sh", "-c", limited, log.toString()),
                        directory.resolve("data"),
                        BrokerProcess.ADMINISTERED,
                        "admin.tokens-file=" + tokens,
                        "security.allow-anonymous=true",
                        "websocket.enabled=true",
                        "websocket.port=0",
                        "limits.connect-timeout=2m");
        device = RawClient.connect(process.port());
        device.connect(ConnectPacket.v5("device"));
        createGroup("devices");
        watching = watcher.scheduleWithFixedDelay(this::watch, 0, 50, TimeUnit.MILLISECONDS);
    }

    private static String token(Path file, String options) {
        return Cli.output(("token create " + options + " --file " + file).split(" ")).strip();
    }

    /** A durable group of the topics below its name. */
    void createGroup(String name) throws IOException {
        String json = "{\"share\":\"%s\",\"filter\":\"%s/#\"}".formatted(name, name);
        HttpCall.Answer answer = call("POST /api/v1/groups", admin, json.getBytes(UTF_8));
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    }

    private void watch() {
        assertThat(device.publish("devices/1", "reading", 1).code()).isZero();
        try {
            assertThat(call("GET /health/ready", "", new byte[0]).status()).isEqualTo(200);
        } catch (IOException e) {
            throw new AssertionError("the probe got no answer", e);
        }
    }

    /** Also closes the connections that a test has left open. */
    void assertUnharmed() throws Exception {
        try {
            watcher.submit(this::watch).get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
            if (watching.isDone()) {
                watching.get();
            }
            try (RawClient fresh = RawClient.connect(port("mqtt"))) {
                fresh.connect(ConnectPacket.v5("fresh"));
            }
        } finally {
            for (Socket socket = open.poll(); socket != null; socket = open.poll()) {
                socket.close();
            }
            assertThat(log).content().doesNotContain("OutOfMemory", "ERROR", "open files");
        }
        assertThat(log).content().hasSizeLessThan(200_000);
    }

    int port(String listener) {
        return process.port(listener);
    }

    /** A connection from another address, which stays open until {@link #assertUnharmed}. */
    Socket stranger(String listener) throws IOException {
        return keep(new Socket(LOOPBACK, port(listener), STRANGER, 0));
    }

    /** Sends what the broker may refuse by closing the connection. */
    void sendAsStranger(String listener, byte[] bytes) throws IOException {
        Socket socket = stranger(listener);
        try {
            socket.getOutputStream().write(bytes);
        } catch (SocketException e) {
            socket.close();
        }
    }

    HttpCall connect() throws IOException {
        return new HttpCall(keep(new Socket(LOOPBACK, port("admin"))));
    }

    private Socket keep(Socket socket) throws IOException {
        open.add(socket);
        socket.setSoTimeout(PATIENCE_MILLIS);
        return socket;
    }

    HttpCall.Answer call(String request, String token, byte[] body) throws IOException {
        try (HttpCall call = new HttpCall(new Socket(LOOPBACK, port("admin")))) {
            call.socket().setSoTimeout(PATIENCE_MILLIS);
            return call.begin(request, token, "Content-Length: " + body.length).send(body).answer();
        } catch (SocketException e) {
            return new HttpCall.Answer(HttpCall.CLOSED, e.toString());
        }
    }

    static <T> List<T> atOnce(int copies, Callable<T> task) throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<T> results = new ArrayList<>();
            for (Future<T> each :
                    threads.invokeAll(Collections.nCopies(copies, task), 2, TimeUnit.MINUTES)) {
                results.add(each.get());
            }
            return results;
        }
    }

    @Override
    public void close() {
        watcher.shutdownNow();
        device.close();
        process.close();
    }
}
