package io.rotamq.core.stream.peer;

import io.rotamq.core.cluster.link.Channels;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a session with each reachable node. A session survives a short loss of the link, which
 * therefore repeats no delivery. Owned by the first shard.
 */
public final class PeerSessions {
    /** With the second of silence before it, about as long as an election. */
    private static final long TIMEOUT_MILLIS = 2_000;

    private static final long SILENCE_MILLIS = 1_000;
    private static final long HELLO_MILLIS = 500;
    private static final EventType MALFORMED = EventType.warning("stream_message_malformed");

    private final long incarnation;
    private final Link link;
    private final Channels channels;
    private final EventLoop loop;
    private final Listener listener;
    private final Map<String, Remote> remotes = new TreeMap<>();

    /** Called on the first shard. */
    public interface Listener {
        /** Any earlier session with the node has ended; {@code next} is its successor, if any. */
        void sessionChanged(String node, @Nullable StreamPeer next);

        void received(StreamPeer from, long stream, PeerMessage message);
    }

    public PeerSessions(
            long incarnation, Link link, Channels channels, EventLoop loop, Listener listener) {
        this.incarnation = incarnation;
        this.link = link;
        this.channels = channels;
        this.loop = loop;
        this.listener = listener;
        channels.listen(Channels.STREAMS, new LinkEvents());
    }

    public void tick() {
        remotes.values().forEach(Remote::tick);
    }

    /** Ends all sessions, so that both sides exchange their state again. */
    public void reset() {
        remotes.values().forEach(Remote::abandon);
    }

    private final class LinkEvents implements Channels.Listener {
        @Override
        public void received(String node, byte[] body) {
            loop.execute(() -> remote(node).receive(body));
        }

        @Override
        public void up(String node, long process) {
            loop.execute(() -> remote(node).up(process));
        }

        @Override
        public void down(String node) {
            loop.execute(() -> remote(node).linked = false);
        }

        private Remote remote(String node) {
            return remotes.computeIfAbsent(node, Remote::new);
        }
    }

    private final class Remote {
        private final String node;
        private long process = -1;
        private long previousProcess = -1;
        private long number;
        private @Nullable PeerSession session;
        private boolean linked;
        private long deadline = Long.MAX_VALUE;
        private long nextHello;

        Remote(String node) {
            this.node = node;
        }

        void up(long reached) {
            linked = isCurrent(reached);
            nextHello = 0;
            if (session != null) {
                session.retransmit();
            }
            tick();
        }

        /** Notices a restart of the node; false for its previous process. */
        private boolean isCurrent(long seen) {
            if (seen != process && seen != previousProcess) {
                replace(null);
                previousProcess = process;
                process = seen;
                number = 0;
            }
            return seen == process;
        }

        void receive(byte[] frame) {
            SessionHeader header = SessionHeader.read(frame);
            if (header == null
                    || header.to() != incarnation
                    || !isCurrent(header.from())
                    || header.session() < number) {
                return;
            }
            PeerSession current = session;
            if (current == null || header.session() > number) {
                number = header.session();
                current = new PeerSession(node, hello(), channels, loop);
                replace(current);
            }
            if (current.receive(header, frame.length)) {
                decode(current, new Decoder(frame, SessionHeader.BYTES));
            }
        }

        private void decode(StreamPeer from, Decoder in) {
            long stream;
            PeerMessage message;
            try {
                stream = in.number();
                message = MessageCodec.read(in);
            } catch (IllegalArgumentException e) {
                loop.meter().event(MALFORMED, LogSubject.of("node", node), e.getMessage());
                abandon();
                return;
            }
            if (message != null) {
                listener.received(from, stream, message);
            }
        }

        void tick() {
            long now = loop.now();
            // A stall that the link outlasts ends no session either.
            long tolerated = Math.max(SILENCE_MILLIS, link.silenceLimit() - TIMEOUT_MILLIS);
            boolean healthy = linked && link.silence(node) <= tolerated;
            // Counted from noticing, so that a pause of this process ends no session.
            deadline = healthy ? Long.MAX_VALUE : Math.min(deadline, now + TIMEOUT_MILLIS);
            if (session != null && now >= deadline) {
                abandon();
            } else if (session != null) {
                session.flush();
            } else if (healthy && now >= nextHello) {
                nextHello = now + HELLO_MILLIS;
                channels.send(
                        node, Channels.STREAMS, hello().writeTo(new byte[SessionHeader.BYTES]));
            }
        }

        void abandon() {
            number++;
            replace(null);
        }

        private void replace(@Nullable PeerSession next) {
            PeerSession old = session;
            session = next;
            deadline = Long.MAX_VALUE;
            if (old != null) {
                old.close();
            }
            if (old != null || next != null) {
                listener.sessionChanged(node, next);
            }
        }

        private SessionHeader hello() {
            return new SessionHeader(incarnation, process, number, 0, 0);
        }
    }
}
