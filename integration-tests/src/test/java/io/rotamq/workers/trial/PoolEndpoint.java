package io.rotamq.workers.trial;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Duration;

/**
 * A web service in a process of its own. It prints "TOPIC NUMBER" for each job that it has done, as
 * the README's command does. It refuses some jobs for good, and fails others once.
 */
public final class PoolEndpoint {
    public static final String READY = "listening";

    private static final Duration JOB_TIME = Duration.ofMillis(100);

    private PoolEndpoint() {}

    public static boolean isBad(String topic, int number) {
        return topic.endsWith("/b") && number % 4 == 0;
    }

    /** The argument is the port. */
    static void main(String[] arguments) throws IOException {
        HttpServer server =
                HttpServer.create(
                        new InetSocketAddress(
                                InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])),
                        0);
        server.setExecutor(Thread::startVirtualThread);
        server.createContext("/jobs", PoolEndpoint::work);
        server.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> server.stop(1)));
        System.err.println(READY);
    }

    private static void work(HttpExchange exchange) throws IOException {
        try (exchange) {
            String topic =
                    URLDecoder.decode(exchange.getRequestHeaders().getFirst("Job-Topic"), UTF_8);
            int number =
                    Integer.parseInt(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            boolean first = exchange.getRequestHeaders().getFirst("Job-Attempt").equals("1");
            Wait.pause(JOB_TIME);
            int status = isBad(topic, number) ? 422 : first && number % 5 == 0 ? 500 : 204;
            if (status == 204) {
                // One write, so that a kill leaves no half line.
                System.out.print(topic + " " + number + "\n");
            }
            exchange.sendResponseHeaders(status, -1);
        }
    }
}
