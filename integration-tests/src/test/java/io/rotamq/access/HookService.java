package io.rotamq.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An HTTP service on loopback whose answers a test sets. */
final class HookService implements AutoCloseable {
    /** Never answers. */
    static final Response HANG = new Response(0, "");

    final List<Request> requests = new CopyOnWriteArrayList<>();

    private final HttpServer server;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Function<Request, Response> behaviour = _ -> new Response(204, "");

    record Request(URI uri, Headers headers, String body) {
        JsonNode json() {
            return JsonMapper.shared().readTree(body);
        }

        String field(String name) {
            return json().path(name).asString("");
        }
    }

    /** Single quotes in the body stand for double ones. */
    record Response(int status, String body) {
        static Response result(String result) {
            return new Response(200, "{'result': '" + result + "'}");
        }
    }

    HookService() throws IOException {
        this(HttpServer.create());
    }

    static HookService https(SSLContext tls) throws IOException {
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        return new HookService(server);
    }

    private HookService(HttpServer server) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return (server instanceof HttpsServer ? "https" : "http")
                + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    void answer(Function<Request, Response> next) {
        behaviour = next;
    }

    void answer(int status, String body) {
        answer(_ -> new Response(status, body));
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Request request =
                    new Request(
                            exchange.getRequestURI(),
                            exchange.getRequestHeaders(),
                            new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            requests.add(request);
            Response response = behaviour.apply(request);
            if (response.equals(HANG)) {
                closed.await();
                return;
            }
            byte[] body = response.body().replace('\'', '"').getBytes(UTF_8);
            boolean form = response.body().startsWith("result=");
            exchange.getResponseHeaders()
                    .add(
                            "Content-Type",
                            form ? "application/x-www-form-urlencoded" : "application/json");
            exchange.getResponseHeaders().add("Location", "/redirected");
            exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        server.stop(0);
    }
}
