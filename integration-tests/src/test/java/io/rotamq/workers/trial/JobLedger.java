package io.rotamq.workers.trial;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * The HTTP endpoint that does a trial's jobs, "DEVICE SEQUENCE", in 10 to 30 ms. A job counts only
 * if its worker is alive when it ends, as if the worker had done it itself.
 */
final class JobLedger implements AutoCloseable {
    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Random durations = new Random(1);
    private final Map<String, TreeSet<Integer>> completed = new HashMap<>();
    private final Set<Integer> productive = new HashSet<>();
    private final Map<Integer, Runnable> toKill = new HashMap<>();
    private final Set<Integer> killed = new HashSet<>();
    private int distinct;
    private int repeated;
    private int reordered;

    JobLedger() throws IOException {
        server.setExecutor(Thread::startVirtualThread);
        server.createContext("/", this::work);
        server.start();
    }

    URI endpoint(int worker) {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/" + worker);
    }

    /** Has the worker killed in the middle of its next job. */
    synchronized void killDuringNextJob(int worker, Runnable kill) {
        toKill.put(worker, kill);
    }

    synchronized boolean isKilled(int worker) {
        return killed.contains(worker);
    }

    synchronized boolean hasCompletedAJob(int worker) {
        return productive.contains(worker);
    }

    synchronized int distinct() {
        return distinct;
    }

    synchronized KillTrial.Result result(int published) {
        return new KillTrial.Result(published, published - distinct, repeated, reordered);
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void work(HttpExchange exchange) throws IOException {
        try (exchange) {
            int worker = Integer.parseInt(exchange.getRequestURI().getPath().substring(1));
            String[] job =
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8).split(" ", -1);
            Wait.pause(Duration.ofMillis(durations.nextInt(10, 31)));
            complete(worker, job[0], Integer.parseInt(job[1]));
            exchange.sendResponseHeaders(204, -1);
        }
    }

    private synchronized void complete(int worker, String device, int sequence) {
        Runnable kill = toKill.remove(worker);
        if (kill != null) {
            kill.run();
            killed.add(worker);
        }
        if (killed.contains(worker)) {
            return;
        }
        productive.add(worker);
        TreeSet<Integer> done = completed.computeIfAbsent(device, _ -> new TreeSet<>());
        if (done.add(sequence)) {
            distinct++;
            reordered += sequence < done.last() ? 1 : 0;
        } else {
            repeated++;
        }
    }
}
