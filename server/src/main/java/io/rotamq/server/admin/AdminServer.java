package io.rotamq.server.admin;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.MetricsSource;
import io.rotamq.api.Route;
import io.rotamq.api.http.Exchange;
import io.rotamq.api.http.HttpLimits;
import io.rotamq.api.http.HttpServer;
import io.rotamq.commands.connection.OwnerProof;
import io.rotamq.config.settings.AdminAccess;
import io.rotamq.config.settings.Listener;
import io.rotamq.core.port.EventLog;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.server.admin.access.AccessPolicy;
import io.rotamq.server.admin.access.AdminTls;
import io.rotamq.server.admin.access.OwnerToken;
import io.rotamq.server.admin.publish.HttpPublisher;
import io.rotamq.server.cluster.digest.FileInUse;
import io.rotamq.server.group.sharing.Sharing;
import io.rotamq.server.monitoring.status.DrainStatus;
import io.rotamq.server.monitoring.status.Durability;
import io.rotamq.server.monitoring.status.Membership;
import io.rotamq.server.monitoring.status.Phase;
import io.rotamq.server.node.tuning.FileDescriptors;
import io.rotamq.server.stream.StreamRoutes;
import io.rotamq.server.stream.StreamService;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The admin port's HTTP server. It serves requests on virtual threads, off the publish path. */
public final class AdminServer {
    private final HttpServer server;
    private final InetSocketAddress bound;
    private final @Nullable AdminTls tls;
    private volatile AccessPolicy access;
    private volatile @Nullable OwnerToken owner;
    private volatile @Nullable Serving serving;
    private volatile Supplier<String> awaited = () -> "";

    private record Serving(Router router, EventLog events) {}

    /** The parts of the broker that the routes show and change. */
    public record Services(
            Sharing sharing,
            Durability durability,
            Membership membership,
            HttpPublisher publisher,
            @Nullable StreamService streams,
            EventLog events,
            Supplier<DrainStatus> drain) {}

    private AdminServer(Listener listener, AdminAccess settings) throws IOException {
        this.tls = settings.tls() == null ? null : new AdminTls(settings.tls());
        this.access = new AccessPolicy(tls != null, settings.tokensFile());
        HttpLimits limits =
                HttpLimits.of(
                        Runtime.getRuntime().maxMemory(),
                        FileDescriptors.ofProcess().adminConnections());
        this.server =
                new HttpServer(tls == null ? null : tls::newEngine, limits, this::logEviction);
        InetSocketAddress address = new InetSocketAddress(listener.host(), listener.port());
        if (address.isUnresolved()) {
            throw new UnknownHostException(cannotListen(listener, "unknown host"));
        }
        if (settings.tokensFile() == null && !address.getAddress().isLoopbackAddress()) {
            throw new IOException(
                    cannotListen(listener, "beyond loopback it needs admin.tokens-file"));
        }
        try {
            server.start(address, this::handle);
        } catch (IOException e) {
            throw new IOException(cannotListen(listener, String.valueOf(e.getMessage())), e);
        }
        this.bound = new InetSocketAddress(address.getAddress(), server.port());
        if (tls != null) {
            tls.watch();
        }
    }

    /**
     * Listens, and answers {@code /health/live}. All else gets 503 until {@link #serve}.
     *
     * @throws IOException when it cannot listen there
     */
    public static AdminServer listen(Listener listener, AdminAccess settings) throws IOException {
        return new AdminServer(listener, settings);
    }

    /** Until {@link #serve}, refusals say what the start waits for, unless that is empty. */
    public void whileStarting(Supplier<String> obstacle) {
        awaited = obstacle;
    }

    /** Sets the token that applies while there is no tokens file; before {@link #serve}. */
    public void protect(OwnerToken token) {
        owner = token;
        access = access.with(token);
    }

    /** Serves the built-in routes and those of the given modules from now on. */
    public void serve(
            Supplier<Phase> phase,
            List<MetricsSource> sources,
            Services services,
            List<ApiModule> modules) {
        List<ApiModule> all = new ArrayList<>();
        RouteTable table = new RouteTable();
        all.add(new BaseRoutes(phase, sources, services));
        if (services.streams() != null) {
            all.add(new StreamRoutes(services.streams()));
            all.add(new DryRunRoutes(table, services.streams()));
        }
        all.addAll(modules);
        serving = new Serving(new Router(table, all, () -> access), services.events());
    }

    /** The route table; empty before {@link #serve}. */
    public List<Route> routes() {
        Serving now = serving;
        return now == null ? List.of() : now.router().routes();
    }

    /** The text of {@code /health/ready}. */
    public static Supplier<String> health(
            Supplier<Phase> phase, List<MetricsSource> sources, Services services) {
        return ReadyHandler.of(phase, sources, services)::text;
    }

    public FileInUse tokensInUse() {
        return access.tokensInUse();
    }

    /** Validates the tokens and the certificate; the result puts them in use. */
    public Runnable prepareReload(AdminAccess settings) throws IOException {
        AccessPolicy policy = new AccessPolicy(tls != null, settings.tokensFile()).with(owner);
        Runnable renewal = tls == null ? () -> {} : tls.prepareReload();
        return () -> {
            access = policy;
            renewal.run();
        };
    }

    private void handle(Exchange http) throws IOException {
        Serving now = serving;
        if (now != null) {
            boolean proved = answerChallenge(http);
            now.router().handle(http);
            if (!proved) { // otherwise the command comes again with the token
                logRefusal(http, now.events());
            }
            return;
        }
        try {
            access.refuseOtherSites(Router.source(http));
        } catch (ApiException e) {
            Router.refuse(http, e);
            return;
        }
        switch (http.target().path()) {
            case "/health/live" -> http.send("live\n");
            case "/health/ready", "/health/caught-up" -> http.status(503).send(starting() + "\n");
            default ->
                    Router.refuse(
                            http.header("Retry-After", "1"),
                            ApiException.unavailable("the broker is " + starting()));
        }
    }

    private boolean answerChallenge(Exchange http) {
        String challenge = http.requestHeader(OwnerProof.CHALLENGE_HEADER);
        if (challenge.isEmpty() || !http.requestHeader("Authorization").isEmpty()) {
            return false;
        }
        Optional<String> proof = access.proveOwner(challenge, bound);
        proof.ifPresent(value -> http.header(OwnerProof.PROOF_HEADER, value));
        return proof.isPresent();
    }

    /** Reads count only if they lack a valid token: health probes fail routinely. */
    private static void logRefusal(Exchange http, EventLog events) {
        int status = http.status();
        boolean read = http.method().equals("GET") || http.method().equals("HEAD");
        if (status == 401 || (status >= 400 && !read)) {
            events.report(
                    new EventType("admin_request_refused", String.valueOf(status), true),
                    LogSubject.of("address", http.remoteAddress().getHostString()),
                    1,
                    http.method() + " " + http.target().rawPath() + ": " + Exchange.title(status));
        }
    }

    private void logEviction(InetSocketAddress client, String reason) {
        Serving now = serving;
        if (now != null) {
            now.events()
                    .report(
                            new EventType("admin_request_refused", reason, true),
                            LogSubject.of("address", client.getHostString()),
                            1,
                            "a limit of the admin port has closed the connection");
        }
    }

    private String starting() {
        String obstacle = awaited.get();
        return obstacle.isEmpty() ? "starting" : "starting: " + obstacle;
    }

    /** The port that was bound. */
    public int port() {
        return bound.getPort();
    }

    /** Stops listening and ends open requests. */
    public void stop() {
        if (tls != null) {
            tls.close();
        }
        server.stop();
    }

    private static String cannotListen(Listener listener, String reason) {
        return "cannot listen on %s:%d (admin): %s"
                .formatted(listener.host(), listener.port(), reason);
    }
}
