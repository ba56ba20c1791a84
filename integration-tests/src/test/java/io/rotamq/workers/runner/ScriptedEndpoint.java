package io.rotamq.workers.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP server that records requests, and answers each as a test says. */
public final class ScriptedEndpoint implements AutoCloseable {
    public record Request(String body, Headers headers, long nanoTime) {
        String header(String name) {
            return URLDecoder.decode(headers.getFirst(name), UTF_8);
        }
    }

    @FunctionalInterface
    public interface Script {
        /** The status, or 0 to close the connection without an answer. */
        int answer(Request request, Headers response) throws InterruptedException;
    }

    final List<Request> requests = new CopyOnWriteArrayList<>();

    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    public ScriptedEndpoint(Script script) throws IOException {
        this(0, script);
    }

    ScriptedEndpoint(int port, Script script) throws IOException {
        server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.setExecutor(threads);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        Request request =
                                new Request(
                                        new String(exchange.getRequestBody().readAllBytes(), UTF_8),
                                        exchange.getRequestHeaders(),
                                        System.nanoTime());
                        requests.add(request);
                        int status = script.answer(request, exchange.getResponseHeaders());
                        if (status != 0) {
                            exchange.sendResponseHeaders(status, 0);
                            exchange.getResponseBody().write("no such\norder".getBytes(UTF_8));
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
        server.start();
    }

    /** The option of the runner. */
    public String option() {
        return "--http=http://127.0.0.1:" + server.getAddress().getPort() + "/jobs";
    }

    List<String> bodies() {
        return requests.stream().map(Request::body).toList();
    }

    void awaitRequests(int count) {
        RunningWork.eventually(() -> assertThat(bodies()).hasSizeGreaterThanOrEqualTo(count));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
