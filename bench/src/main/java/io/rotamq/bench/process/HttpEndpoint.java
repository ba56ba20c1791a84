package io.rotamq.bench.process;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** An HTTP service on loopback that does a job for each request, and answers 204. */
public record HttpEndpoint(HttpServer server) implements AutoCloseable {
    private static final int BACKLOG = 1_024;

    public static HttpEndpoint start(Runnable job) throws IOException {
        return start(_ -> job.run());
    }

    /** The job gets the request's headers. */
    public static HttpEndpoint start(Consumer<Headers> job) throws IOException {
        HttpServer server =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), BACKLOG);
        server.setExecutor(Thread::startVirtualThread);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.getRequestBody().readAllBytes();
                        job.accept(exchange.getRequestHeaders());
                        exchange.sendResponseHeaders(204, -1);
                    }
                });
        server.start();
        return new HttpEndpoint(server);
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
