package io.rotamq.server.listener;

import io.netty.channel.Channel;
import io.rotamq.core.Client;
import io.rotamq.core.port.Authenticator;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.server.listener.admission.Admission;
import io.rotamq.server.listener.admission.AdmissionRequest;
import io.rotamq.server.listener.admission.PendingLogin;
import io.rotamq.server.listener.admission.Priority;
import io.rotamq.server.listener.admission.SlowCheck;
import io.rotamq.server.listener.admission.Stage;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Takes a CONNECT through the {@link Admission} and its {@link ConnectPrecheck}, and to the loop
 * that owns its session. Meanwhile the CONNECT and the bytes after it stay buffered in the {@link
 * PacketReader}. Owned by the connection's loop until the CONNACK, except for the methods of {@link
 * AdmissionRequest.Holder}.
 */
final class PendingConnect implements AdmissionRequest.Holder {

    /** How long a peer that half-closed after its CONNECT may wait for work that has begun. */
    private static final long HALF_CLOSED_GRACE_MILLIS = 1_000;

    private final ConnectionHandler handler;
    private final Channel channel;
    private final PacketReader reader;
    private final Connect connect;
    private final EventLoops loops;

    /** Null if the login is quick. */
    private @Nullable SlowCheck slowCheck;

    private Stage stage = Stage.SESSION;
    private boolean queued;
    private boolean checked;
    private volatile boolean inputEnded;

    /** Volatile, because a timer of the first loop reads it after the connection has moved. */
    private volatile int moves;

    private boolean ended;

    PendingConnect(
            ConnectionHandler handler, Channel channel, PacketReader reader, Connect connect) {
        this.handler = handler;
        this.channel = channel;
        this.reader = reader;
        this.connect = connect;
        this.loops = handler.loop().loops();
    }

    /** True if the core may have the CONNECT now; otherwise the handler is told later. */
    boolean begin() {
        handler.client().awaitLogin(connect);
        PendingLogin.received(channel, connect);
        SlowCheck check = loops.precheck().slowCheck(connect, handler.connection()::info);
        slowCheck = check;
        if (check != null) {
            loops.admission().setPermits(check.stage(), check.permits());
        }
        return enter(check == null ? Stage.SESSION : check.stage());
    }

    private boolean enter(Stage next) {
        stage = next;
        queued = !loops.admission().enter(handler.request, this, next, priority());
        if (queued) {
            handler.client().awaitAdmission();
        }
        return !queued && proceed();
    }

    private Priority priority() {
        if (stage != Stage.SESSION && loops.rejectedLogins().contains(connect)) {
            return Priority.REJECTED;
        }
        return reader.isBridge() || loops.node().isRecentWorker(connect.clientId())
                ? Priority.PREFERRED
                : Priority.NEW;
    }

    /** Goes on with the stage whose permit it has; true once the core may have the CONNECT. */
    private boolean proceed() {
        if (!checked) {
            checked = true;
            boolean begun =
                    loops.precheck()
                            .begin(
                                    connect,
                                    handler.connection()::info,
                                    channel::isActive,
                                    login -> later(() -> checked(login)));
            if (begun) {
                return false;
            }
        }
        return stage == Stage.SESSION || enter(Stage.SESSION);
    }

    private void checked(Authenticator.@Nullable Result login) {
        handler.connection().loggedIn(login);
        resume();
    }

    private void resume() {
        if (proceed()) {
            handler.resumeConnect();
        }
    }

    private void later(Runnable step) {
        handler.loop().submit(() -> runUnlessClosed(step));
    }

    private void runUnlessClosed(Runnable step) {
        try {
            if (!handler.isClosing()) {
                step.run();
            }
        } catch (RuntimeException failure) { // must not reach the event loop
            handler.abort("admitting a connection", failure);
        }
    }

    @Override
    public void admitted() {
        later(this::dequeued);
    }

    private void dequeued() {
        queued = false;
        handler.client().admitted();
        resume();
    }

    @Override
    public void turnedAway(Stage awaited) {
        later(() -> refuse(awaited));
    }

    private void refuse(Stage awaited) {
        Client client = handler.client();
        if (inputEnded) {
            dequeued(); // it has sent its messages and left, so it would not try again
        } else if (awaited == Stage.OTHER_NODE) {
            client.refuseForNow(
                    connect,
                    Objects.requireNonNullElse(
                            loops.node().connectBlocker(connect.clientId()),
                            "the session was on another node: connect again"));
        } else {
            client.refuseAsBusy(
                    connect, "too many clients wait for " + awaited.awaited() + ": connect again");
        }
    }

    @Override
    public String clientId() {
        return connect.clientId();
    }

    /** One that waits and has sent nothing more is closed when its input ends. */
    @Override
    public boolean hasLeftMessages() {
        return inputEnded;
    }

    @Override
    public boolean isBlocked() {
        return loops.node().connectBlocker(connect.clientId()) != null;
    }

    /** The CONNACK is sent. */
    void answered(ReasonCode code) {
        ended = true;
        if (code == ReasonCode.SUCCESS) {
            loops.admission().connected(handler.request);
            PendingLogin.succeeded(channel);
        }
        if (slowCheck != null && code != ReasonCode.SERVER_BUSY) {
            boolean rejected =
                    code == ReasonCode.BAD_USER_NAME_OR_PASSWORD
                            || code == ReasonCode.NOT_AUTHORIZED;
            loops.rejectedLogins().record(connect, rejected);
        }
    }

    /**
     * A client that gave up looks half-closed, and has sent nothing after its CONNECT. Serving it
     * would move its session and publish its will.
     */
    void inputEnded() {
        inputEnded = true;
        boolean buffered = handler.repeatsConnect();
        if (queued && !reader.hasRequestAfterConnect()) {
            handler.closeBroken();
        } else if (buffered ? !reader.hasBytesAfterConnect() : reader.buffered() == 0) {
            int before = moves;
            var _ =
                    channel.eventLoop()
                            .schedule(
                                    () -> abandon(before),
                                    HALF_CLOSED_GRACE_MILLIS,
                                    TimeUnit.MILLISECONDS);
        }
    }

    private void abandon(int movesBefore) {
        if (moves == movesBefore && !ended) {
            handler.closeBroken();
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the connection's loop writes it
    void move(ShardLoop target, Connect received) {
        ShardLoop source = handler.loop();
        moves++;
        source.counters().moves.increment();
        channel.config().setAutoRead(false);
        channel.deregister().addListener(deregistered -> register(source, target, received));
    }

    private void register(ShardLoop source, ShardLoop target, Connect received) {
        target.executor()
                .register(channel)
                .addListener(registered -> {
                    if (registered.isSuccess()) {
                        handler.moved(target, received);
                    } else {
                        source.executor().execute(reader::release);
                    }
                });
    }
}
