package io.rotamq.tools.bench.fleet;

import io.rotamq.tools.client.Connection;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An MQTT 3.1.1 client that gives up a slow attempt, retries after a delay, and pings. A subclass
 * makes its requests after CONNACK, and calls {@link #ready} when they have been answered.
 */
abstract class Client implements PacketReader.Receiver {
    static final int SUBSCRIBE_ID = 1;
    private static final List<String> REFUSALS =
            List.of(
                    "unacceptable protocol version",
                    "identifier rejected",
                    "server unavailable",
                    "bad user name or password",
                    "not authorized");

    final Fleet fleet;
    final String id;
    final Outbox outbox = new Outbox();
    private final PacketWriter.Login login;
    private final int timer;
    private State state = State.STOPPED;
    private @Nullable Transport transport;
    private PacketReader reader = new PacketReader();
    private int node;
    private long attemptStarted;

    /** When to connect, to give up or to ping, depending on the state. */
    private long deadline = Loop.NEVER;

    private long nextPublish = Loop.NEVER;
    private boolean pinged;

    private enum State {
        STOPPED,
        WAITING,
        OPENING,
        CONNECTING,
        ACCEPTED,
        READY
    }

    /** Why a connection or an attempt ended. */
    enum Loss {
        TIMEOUT,
        REFUSAL,
        /** There was no TCP connection. */
        UNREACHABLE,
        FAILURE,
        /** The connection was ready. */
        DROP
    }

    private static final class Refusal extends IOException {
        private static final long serialVersionUID = 1;

        Refusal(String message) {
            super(message);
        }
    }

    @SuppressWarnings("this-escape") // the loop only stores the reference
    Client(Fleet fleet, String suffix) {
        this.fleet = fleet;
        id = fleet.settings.clientId(suffix);
        login = fleet.login(id);
        timer = fleet.loop.add(this);
    }

    /** Chooses the node of a new attempt. */
    abstract int nextNode();

    abstract void writeConnect(PacketWriter.Login login, int keepAliveSeconds);

    abstract void onAccepted(boolean sessionPresent);

    abstract void onLost(Loss loss, String cause);

    void onSubscribed() {
        ready();
    }

    void onAcknowledged(int packetId) {
        outbox.acknowledge(packetId);
    }

    /** The payload is at the buffer's position, and the topic at the given index. */
    void onMessage(ByteBuffer payload, int topicOffset, int topicBytes, boolean retained) {}

    /** Adds a periodic message to the outbox, and returns when the next one is due. */
    long publish(long due) {
        return Loop.NEVER;
    }

    final boolean isReady() {
        return state == State.READY;
    }

    final int node() {
        return node;
    }

    final long attemptStarted() {
        return attemptStarted;
    }

    final void prepareNextAttempt() throws IOException {
        fleet.dialer.prepare(timer, node);
    }

    /** Unless it runs already, connects after the delay, and again whenever it must. */
    final void start(long delayNanos) {
        if (state == State.STOPPED) {
            enter(State.WAITING, delayNanos);
        }
    }

    /** Unless it does so already, calls {@link #publish} from then on. */
    final void startPublishing(long delayNanos) {
        if (nextPublish == Loop.NEVER) {
            nextPublish = fleet.loop.now() + delayNanos;
            reschedule();
        }
    }

    final void ready() {
        pinged = false;
        enter(State.READY, fleet.settings.times().keepAlive().toNanos());
        outbox.resend(fleet.packets);
    }

    /** Resets the connection, if there is one, and retries as after any other loss. */
    final void reset() {
        if (transport != null) {
            close(true);
            retry();
        }
    }

    /** Disconnects normally, so that the broker discards the will, and connects no more. */
    final void stop() {
        if (transport != null && state != State.OPENING) {
            fleet.buffers.output.clear();
            fleet.packets.header(PacketWriter.DISCONNECT, 0);
            try {
                transport.write(fleet.buffers.output.flip());
            } catch (IOException _) {
                // The connection has ended already.
            }
        }
        close(false);
        state = State.STOPPED;
        deadline = Loop.NEVER;
        nextPublish = Loop.NEVER;
        reschedule();
    }

    /** Does whatever the socket allows now. */
    final void poll() {
        Transport current = transport;
        if (current == null) {
            return;
        }
        try {
            if (!current.establish()) {
                return;
            }
            fleet.buffers.output.clear();
            if (state == State.OPENING) {
                state = State.CONNECTING;
                writeConnect(login, (int) fleet.settings.times().keepAlive().toSeconds());
            } else {
                reader.read(current, fleet.buffers.input, this);
            }
            flush(current);
        } catch (IOException e) {
            lose(e);
        }
    }

    /** Does whatever is due now. */
    final void onTimer() {
        long now = fleet.loop.now();
        try {
            fleet.buffers.output.clear();
            while (nextPublish <= now) {
                nextPublish = publish(nextPublish);
            }
            if (deadline <= now) {
                expire();
            }
            if (transport != null && isReady()) {
                flush(transport);
            }
            reschedule();
        } catch (IOException e) {
            lose(e);
        }
    }

    @Override
    public final void onPacket(int header, ByteBuffer body) throws IOException {
        pinged = false;
        switch (header & 0xF0) {
            case PacketWriter.CONNACK -> onConnAck((body.get() & 1) != 0, body.get() & 0xFF);
            case PacketWriter.SUBACK -> {
                if (body.getShort() != SUBSCRIBE_ID || body.get() < 0) {
                    throw new Refusal("the subscription was refused");
                }
                onSubscribed();
            }
            case PacketWriter.PUBACK -> onAcknowledged(body.getShort() & 0xFFFF);
            case PacketWriter.PUBLISH -> onPublish(header, body);
            case PacketWriter.PINGRESP -> {}
            default -> throw new ProtocolException("unexpected packet of type " + (header >> 4));
        }
    }

    private void onConnAck(boolean sessionPresent, int code) throws IOException {
        if (code != 0) {
            throw new Refusal(
                    "refused with CONNACK 0x%02X (%s)"
                            .formatted(
                                    code,
                                    code <= REFUSALS.size() ? REFUSALS.get(code - 1) : "unknown"));
        }
        if (state != State.CONNECTING) {
            throw new ProtocolException("the broker sent a second CONNACK");
        }
        state = State.ACCEPTED;
        onAccepted(sessionPresent);
    }

    private void onPublish(int header, ByteBuffer body) {
        int topicBytes = body.getShort() & 0xFFFF;
        int topicOffset = body.position();
        if (topicBytes > body.remaining()) {
            throw new BufferUnderflowException();
        }
        body.position(topicOffset + topicBytes);
        if ((header & PacketWriter.QOS_1) != 0) {
            fleet.packets.acknowledge(body.getShort() & 0xFFFF);
        }
        onMessage(body, topicOffset, topicBytes, (header & PacketWriter.RETAIN) != 0);
    }

    private void expire() throws IOException {
        FleetSettings.Times times = fleet.settings.times();
        if (state == State.WAITING) {
            node = nextNode();
            attemptStarted = fleet.loop.now();
            enter(State.OPENING, times.connectTimeout().toNanos());
            reader = new PacketReader();
            transport = fleet.dialer.open(this, timer, node);
            poll(); // on loopback, the connection is established already
            fleet.buffers.output.clear();
        } else if (!isReady()) {
            lose(Loss.TIMEOUT, "no answer within " + times.connectTimeout().toMillis() + " ms");
        } else if (pinged) {
            lose(Loss.TIMEOUT, "no answer to PINGREQ");
        } else {
            pinged = true;
            fleet.packets.header(PacketWriter.PINGREQ, 0);
            enter(State.READY, times.keepAlive().toNanos());
        }
    }

    private void flush(Transport to) throws IOException {
        if (isReady()) {
            outbox.send(fleet.packets);
        }
        ByteBuffer output = fleet.buffers.output;
        if (output.position() > 0) {
            to.write(output.flip());
        }
    }

    private void lose(IOException failure) {
        String cause = Connection.describe(failure);
        if (transport == null || !transport.hasConnected()) {
            lose(Loss.UNREACHABLE, "cannot connect: " + cause);
        } else {
            lose(failure instanceof Refusal ? Loss.REFUSAL : Loss.FAILURE, cause);
        }
    }

    private void lose(Loss loss, String cause) {
        boolean wasReady = isReady();
        close(false);
        retry();
        onLost(
                wasReady ? Loss.DROP : loss,
                fleet.settings.nodes().get(node).address() + ": " + cause);
    }

    private void retry() {
        long longest = fleet.settings.times().retryDelay().toNanos();
        enter(State.WAITING, fleet.random.nextLong(longest / 5, longest));
    }

    private void close(boolean reset) {
        if (transport != null) {
            transport.close(reset);
            transport = null;
        }
    }

    private void enter(State next, long nanos) {
        state = next;
        deadline = fleet.loop.now() + nanos;
        reschedule();
    }

    private void reschedule() {
        fleet.loop.schedule(timer, Math.min(deadline, nextPublish));
    }
}
