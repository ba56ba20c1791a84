package io.rotamq.core.stream;

import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.SourceDeliveries;
import io.rotamq.core.share.Member;
import io.rotamq.core.source.DeliveryListener;
import io.rotamq.core.strategy.ConnectionDetails;
import io.rotamq.core.strategy.KeyFilter;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.strategy.Publisher;
import io.rotamq.core.strategy.Window;
import io.rotamq.core.stream.dispatch.StreamConsumer;
import io.rotamq.mqtt.Publish;

/**
 * One connection of a group member as a consumer: carries deliveries to the session's shard, and
 * their outcomes back.
 */
public final class MemberConsumer implements StreamConsumer {
    private final Member member;
    private final Session session;
    private final SourceDeliveries deliveries;
    private final Window window;
    private final long epoch;
    private final EventLoop streamLoop;
    private final EventLoop sessionLoop;

    MemberConsumer(Member member, EventLoop streamLoop, EventLoop sessionLoop) {
        this.member = member;
        this.session = (Session) member.recipient();
        this.deliveries = session.sourceDeliveries();
        this.window = session.window();
        this.epoch = window.epoch();
        this.streamLoop = streamLoop;
        this.sessionLoop = sessionLoop;
    }

    /** How many deliveries the client may have unanswered. */
    public int windowSize() {
        ConnectionDetails attachment = session.connectionDetails();
        return attachment == null ? 0 : attachment.window();
    }

    /** How many more it can take now. */
    public int room() {
        return hasCredit() ? window.room() : 0;
    }

    /** False once the client is on another connection. */
    boolean isCurrent() {
        return window.epoch() == epoch;
    }

    @Override
    public String clientId() {
        return session.clientId();
    }

    @Override
    public KeyFilter keys() {
        return member.keys();
    }

    @Override
    public boolean hasCredit() {
        return window.peek() == epoch && !member.hasLeft();
    }

    @Override
    public boolean claim() {
        long claimed = hasCredit() ? window.claim() : Window.FULL;
        if (claimed >= 0 && claimed != epoch) {
            sessionLoop.execute(() -> session.unclaim(claimed));
        }
        return claimed == epoch;
    }

    @Override
    public void deliver(int partition, Publish publish, DeliveryListener listener) {
        // The time matters only for the expiry, so most messages need no clock.
        Message message =
                new Message(
                        publish,
                        Publisher.BROKER,
                        0,
                        publish.messageExpiry() < 0 ? 0 : streamLoop.now());
        DeliveryListener back = outcome -> settled(listener, outcome);
        if (isLocal()) {
            deliveries.deliver(member, epoch, message, back);
        } else {
            sessionLoop.execute(() -> deliveries.deliver(member, epoch, message, back));
        }
    }

    @Override
    public void disconnect(String reason) {
        sessionLoop.execute(() -> deliveries.disconnect(epoch, reason));
    }

    /** On the session's shard. */
    private void settled(DeliveryListener listener, DeliveryListener.Outcome outcome) {
        switch (outcome) {
            case ACKNOWLEDGED -> member.tally().countAcknowledged();
            case REJECTED -> member.tally().countRefused();
            case LOST, UNSENT, TOO_LARGE -> member.tally().countRedispatched();
        }
        if (isLocal()) {
            listener.settled(outcome);
        } else {
            streamLoop.execute(() -> listener.settled(outcome));
        }
    }

    private boolean isLocal() {
        return streamLoop.index() == sessionLoop.index();
    }
}
