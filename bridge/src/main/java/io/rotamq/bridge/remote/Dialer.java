package io.rotamq.bridge.remote;

import io.netty.channel.EventLoop;
import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.config.bridge.RemoteAddress;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.tools.client.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to connect: tries each address, each host that it resolves to and each {@linkplain
 * Dialects dialect} until a broker accepts. On the bridges' thread.
 */
public final class Dialer {

    private final EventLoop loop;
    private final LongSupplier clock;
    private final Login login;
    private final @Nullable RemoteConnection last;
    private final Runnable sessionAbsent;
    private final Consumer<RemoteConnection> connected;
    private final Consumer<String> failed;
    private final Deque<RemoteAddress> addresses;
    private final List<String> failures = new ArrayList<>();
    private @Nullable RemoteConnection trying;
    private boolean cancelled;

    /** Who connects. */
    public record Login(BridgeDefinition bridge, String clientId, int maxPacketBytes) {}

    /** One host behind an address. */
    record Target(RemoteAddress address, Endpoint endpoint, InetAddress host) {}

    /**
     * Calls one of the two consumers once, unless it is cancelled.
     *
     * @param last the bridge's previous connection
     * @param sessionAbsent told of each CONNACK without a session, even on a connection that is
     *     discarded for a better dialect: the next one would find the session that it began
     */
    public Dialer(
            EventLoop loop,
            LongSupplier clock,
            Login login,
            @Nullable RemoteConnection last,
            Runnable sessionAbsent,
            Consumer<RemoteConnection> connected,
            Consumer<String> failed) {
        this.loop = loop;
        this.clock = clock;
        this.login = login;
        this.last = last;
        this.sessionAbsent = sessionAbsent;
        this.connected = connected;
        this.failed = failed;
        this.addresses = new ArrayDeque<>(login.bridge().addresses());
    }

    public void start() {
        RemoteAddress address = addresses.poll();
        if (address == null) {
            failed.accept(String.join("; ", failures));
        } else {
            Thread.ofVirtual().name("rotamq-bridge-resolver").start(() -> resolve(address));
        }
    }

    public void cancel() {
        cancelled = true;
        if (trying != null) {
            trying.disconnect();
        }
    }

    /** Files and name servers may block. */
    private void resolve(RemoteAddress address) {
        try {
            Endpoint endpoint = Credentials.endpoint(login.bridge(), address);
            Deque<Target> targets = new ArrayDeque<>();
            for (InetAddress host : InetAddress.getAllByName(address.socket().host())) {
                targets.add(new Target(address, endpoint, host));
            }
            resume(() -> dial(targets, dialects(address), null));
        } catch (UnknownHostException e) {
            resume(() -> fail(address, "the host name is unknown"));
        } catch (IOException | RuntimeException e) { // the end of this thread
            resume(() -> fail(address, FileErrors.describe(e)));
        }
    }

    private Dialects dialects(RemoteAddress address) {
        return new Dialects(
                login.bridge().client(),
                last != null && last.address().equals(address) ? last.dialect() : null);
    }

    private void resume(Runnable next) {
        try {
            loop.execute(() -> {
                if (!cancelled) {
                    next.run();
                }
            });
        } catch (RejectedExecutionException stopped) {
            // The broker has stopped meanwhile.
        }
    }

    /**
     * @param answer why an earlier host of this address, which did answer, has failed
     */
    private void dial(Deque<Target> targets, Dialects dialects, @Nullable String answer) {
        Target target = targets.getFirst();
        RemoteConnection connection =
                new RemoteConnection(loop, clock, login, target, dialects.current(), last);
        trying = connection;
        connection.open(
                new RemoteConnection.Handshake() {
                    @Override
                    public void accepted() {
                        trying = null;
                        if (!connection.isSessionPresent()) {
                            sessionAbsent.run();
                        }
                        if (dialects.accepted()) {
                            connected.accept(connection);
                        } else {
                            connection.disconnect();
                            dial(targets, dialects, answer);
                        }
                    }

                    @Override
                    public void failed(RemoteConnection.Stage stage, String cause) {
                        resume(() -> next(targets, dialects, stage, cause, answer));
                    }
                });
    }

    private void next(
            Deque<Target> targets,
            Dialects dialects,
            RemoteConnection.Stage stage,
            String cause,
            @Nullable String answer) {
        boolean explicit = stage == RemoteConnection.Stage.VERSION_REFUSED;
        if ((explicit || stage == RemoteConnection.Stage.UNANSWERED)
                && dialects.refused(explicit)) {
            dial(targets, dialects, answer);
            return;
        }
        RemoteAddress address = targets.remove().address();
        String telling = stage == RemoteConnection.Stage.UNREACHABLE ? answer : cause;
        if (targets.isEmpty()) {
            fail(address, telling == null ? cause : telling);
        } else {
            dial(targets, dialects(address), telling);
        }
    }

    private void fail(RemoteAddress address, String cause) {
        failures.add(address + ": " + cause);
        start();
    }
}
