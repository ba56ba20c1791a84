package io.rotamq.core.session;

import io.rotamq.core.cluster.migration.snapshot.Deduplicator;
import io.rotamq.core.job.retry.FailureCounts;
import io.rotamq.core.memory.budget.SessionMemory;
import io.rotamq.core.memory.paging.PagedUsage;
import io.rotamq.core.memory.paging.QueueLimit;
import io.rotamq.core.plaingroup.DispatchFence;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.RedeliveryOffer;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.ConnectionDetails;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Recipient;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.session.flow.SendQuota;
import io.rotamq.core.session.flow.Window;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.StoredMessage;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of one client identifier [MQTT-3.1.3-2]: subscriptions, queued and in-flight
 * deliveries, and inbound QoS 2 packet identifiers. It stays on the shard that created it; groups
 * on other shards read only what {@link Recipient} exposes.
 */
public final class Session implements Recipient, LogSubject, SendQuota.Owner {
    /** Session Expiry Interval of a session that never expires, in seconds. */
    public static final long NEVER = 0xFFFF_FFFFL;

    private static final long UNLIMITED = Long.MAX_VALUE;

    final SessionPort port;
    final Outbox outbox;
    final GroupNotifier groups;

    private final String clientId;
    private final Routes routes;
    private final SessionMemory memory;
    private final SessionState state;
    private final SessionSubscriptions subscriptions;

    /** Read by every shard that chooses among the workers of a group. */
    private volatile boolean online;

    private volatile boolean persistent;

    /** Read by any thread that reports on groups. */
    private volatile @Nullable ConnectionDetails connectionDetails;

    /** The connection, if its client limits the size of packets. */
    private volatile @Nullable Connection sizeLimited;

    /** Whether its connection is being replaced by another. */
    private boolean suspended;

    /** From the latest connection to this node; null if there was none. */
    private @Nullable Identity identity;

    /** Null unless the session has migrated here; set by {@link SessionTransfer}. */
    @Nullable Deduplicator deduplicator;

    public Session(
            String clientId,
            SessionPort port,
            Routes routes,
            NonSharedSubscriptionIndex plain,
            SessionMemory memory) {
        this.clientId = clientId;
        this.port = port;
        this.routes = routes;
        this.memory = memory;
        this.subscriptions = new SessionSubscriptions(this, port, routes, plain, memory);
        this.state = new SessionState(this, port, subscriptions);

        this.outbox = new Outbox(this, port, state);
        this.groups = new GroupNotifier(this, subscriptions, port, routes);
    }

    @Override
    public String clientId() {
        return clientId;
    }

    @Override
    public int shard() {
        return port.index();
    }

    @Override
    public Window window() {
        return outbox.window();
    }

    @Override
    public boolean isOnline() {
        return online;
    }

    @Override
    public @Nullable ConnectionDetails connectionDetails() {
        return connectionDetails;
    }

    @Override
    public boolean isPersistent() {
        return persistent;
    }

    @Override
    public boolean hasOfflineRoom() {
        return !outbox.limits.refusesShared();
    }

    @Override
    public boolean fits(Message message, Grant grant) {
        Connection connection = sizeLimited;
        return connection == null
                || connection.fits(
                        message.publish(),
                        grant.qosOf(message),
                        message.publish().messageExpiry(),
                        grant.identifiers());
    }

    /** The client that is connected, or was connected last. */
    public Identity identity() {
        if (identity != null) {
            return identity;
        }
        Identity offline = Identity.offline(clientId, state.record().username());
        if (offline.grant().rules() != null) {
            identity = offline; // so that its rules are parsed once
        }
        return offline;
    }

    /** To be called before {@link SessionState#connected}, which stores the user name. */
    public void identify(Identity client) {
        identity = client;
        state.username(client.principal());
    }

    @Override
    public void logFields(BiConsumer<String, String> fields) {
        identity().logFields(fields);
    }

    @Override
    public Object logKey() {
        return clientId;
    }

    public SourceDeliveries sourceDeliveries() {
        return new SourceDeliveries(this, port, outbox, outbox.sender);
    }

    public SessionMemory memory() {
        return memory;
    }

    public boolean hasEnded() {
        return state.writer.isClosed();
    }

    /** The Session Expiry Interval in seconds, or {@link #NEVER}. */
    public long expiryInterval() {
        return state.record().expiry();
    }

    void expiryChanged() {
        // A durable session sends nothing before its CONNACK, so until then it queues what arrives.
        persistent = expiryInterval() > 0 || (isDurable() && !online);
    }

    /** Whether it is stored, and so survives a restart. */
    @Override
    public boolean isDurable() {
        return state.writer.isDurable();
    }

    /** Its id in the store, which is never reused; 0 unless it is durable. */
    public long storeId() {
        return state.record().id();
    }

    /** The state that outlasts a connection. */
    public SessionState state() {
        return state;
    }

    public Collection<Subscription> subscriptions() {
        return subscriptions.values();
    }

    /** The number of deliveries in flight. */
    public int inflight() {
        return state.inflight.size();
    }

    /** Applies message expiry and the acknowledgement timeout; true to be called again. */
    public boolean purge(long now) {
        return outbox.purge(now);
    }

    /** Its shard has stood still, so the silence of its previous owners means nothing. */
    public void stalled(long now) {
        if (outbox.held != null) {
            outbox.held.postpone(now);
        }
    }

    /** Whether a publish must be refused because it could not be queued here; any thread. */
    boolean lacksMemory() {
        return outbox.limits.lacksMemory();
    }

    /** Message memory of its queued and in-flight deliveries. */
    public long heldBytes() {
        return outbox.limits.heldBytes();
    }

    /**
     * Applies its overflow policy if it holds more than {@code share} bytes; true if it must end.
     */
    public boolean trim(long share) {
        return outbox.limits.trim(share);
    }

    /** The number of queued deliveries, including those on disk. */
    public int queued() {
        return (int) Math.min(Integer.MAX_VALUE, state.queue.totalSize());
    }

    /** What its queue has on disk. */
    public PagedUsage paged() {
        SessionPages pages = state.queue.pages();
        return pages == null
                ? PagedUsage.NONE
                : new PagedUsage(pages.paged.messages(), pages.paged.bytes(), pages.quota());
    }

    /** How far its queue may grow, and why. */
    public QueueLimit queueLimit() {
        return outbox.limits.describe();
    }

    FailureCounts failureCounts() {
        return routes.failures();
    }

    /** For the rest of this connection. */
    public void nameCheckpoints(String name) {
        ConnectionDetails now = connectionDetails;
        connectionDetails = now == null ? null : now.withCheckpointName(name);
    }

    /**
     * Attaches a connection after its CONNACK. Unacknowledged deliveries are resent first, then
     * queued messages are sent, and only then new ones [MQTT-4.4.0-1].
     */
    public void attach(Connection connection, ClientLimits limits) {
        sizeLimited = limits.maximumPacketSize() == UNLIMITED ? null : connection;
        int window = Math.min(groups.windowWanted(), limits.receiveMaximum());
        groups.limitWorkers(window);
        connectionDetails = limits.of(connection.info().remoteAddress(), window);
        persistent = expiryInterval() > 0;
        outbox.attach(connection, window);
        online = true;
        suspended = false;
        groups.refreshRotations();
        groups.requestDispatch();
        groups.sendDueCreditUpdate();
    }

    /** The connection has closed and the session remains; groups may redispatch its messages. */
    public void detach() {
        if (!online) {
            return;
        }
        suspend();
        abandon();
    }

    /** The same client is taking over the connection, so nothing is redispatched. */
    public void suspend() {
        suspended |= online;
        online = false;
        sizeLimited = null;
        connectionDetails = null;

        outbox.suspend(groups.orderedGroups());
    }

    /**
     * No connection follows the suspended one. The groups get its messages back before they choose
     * other workers, so that newer messages do not overtake them.
     */
    public void abandon() {
        suspended = false;
        DispatchFence fence = outbox.fence(groups.orderedGroups());
        outbox.unfinished().offerToGroups();
        outbox.close();
        groups.refreshRotations();
        groups.requestDispatch();
        fence.lift();
    }

    /**
     * Enlarges the current connection's window to that size or to what its groups want, up to its
     * Receive Maximum.
     */
    public void widenWindow(int wanted) {
        ConnectionDetails before = connectionDetails;
        if (before != null) {
            ConnectionDetails details = before.widened(Math.max(wanted, groups.windowWanted()));
            connectionDetails = details;
            boolean limitsChanged = groups.limitWorkers(details.window());
            if (limitsChanged || details.window() != before.window()) {
                outbox.widen(details.window());
                groups.windowsChanged();
            }
        }
    }

    /** Applies the {@code max-inflight} of one worker's group. */
    void applyInflightLimit(Worker worker) {
        ConnectionDetails details = connectionDetails;
        if (details == null) {
            return;
        }
        if (Math.min(groups.maximumInflight(worker), details.receiveMaximum()) > details.window()) {
            widenWindow(0);
        } else {
            groups.limitWorker(worker, details.window());
            groups.sendDueCreditUpdate();
        }
    }

    /**
     * Applies a new {@code max-inflight}, and returns an offline worker's messages if the group no
     * longer queues them.
     */
    public void policyChanged(Worker worker) {
        applyInflightLimit(worker);
        if (!online && !suspended && !worker.hasLeft() && !worker.queuesWhileOffline()) {
            outbox.unfinished().returnOffline(worker);
        }
    }

    /**
     * Ends the session. Its groups get back what other workers may deliver; the rest is counted as
     * dropped.
     */
    public void end() {
        state.execute(new SessionChange.Ended());
        online = false;
        // Groups must not queue anything for it again, including the messages that it returns now.
        persistent = false;
        connectionDetails = null;
        List<Group> ordered = groups.orderedGroups();
        outbox.suspend(ordered);
        DispatchFence fence = outbox.fence(ordered);
        outbox.end();
        outbox.close();
        releaseResources();
        fence.lift();
        port.meter().count(Counter.SESSIONS_ENDED);
    }

    /** Removes all subscriptions, and releases the session's memory. */
    void releaseResources() {
        subscriptionEditor().removeAll();
        if (isDurable()) {
            port.durableSessionEnded();
        }
        memory.end();
    }

    /** Delivers a message for its non-shared subscriptions, unless it is a duplicate. */
    void deliver(Message message, Grant grant) {
        if ((deduplicator == null || deduplicator.admitsDirect(message))
                && (message.qos() < 2
                        || SessionTransfer.isFirstCopy(this, port, message, message.arrival()))) {
            outbox.deliverDirect(message, grant);
            return;
        }
        StoredMessage stored = message.stored();
        if (stored != null) {
            stored.markDuplicate();
        }
    }

    /** The grants under which its non-shared subscriptions deliver a message now: one per copy. */
    public List<Grant> plainGrants(Message message) {
        return subscriptions.plainGrants(message);
    }

    /** Sets whether groups may queue messages for it while offline; not during a migration. */
    void queueWhileOffline(boolean allowed) {
        persistent = allowed;
        groups.refreshRotations();
        groups.requestDispatch();
    }

    /** Delivers a message that a group dispatched to this worker. */
    public void deliver(
            Worker worker,
            Grant grant,
            Message message,
            long epoch,
            @Nullable KeyLock keyLock,
            @Nullable MessageRef ref) {
        SharedDeliveries.deliver(this, worker, grant, message, epoch, keyLock, ref);
    }

    /** Returns an unused credit that was claimed under {@code epoch}. */
    public void unclaim(long epoch) {
        SharedDeliveries.unclaim(outbox, epoch);
    }

    /** Another worker has taken a delivery that this session offered. */
    public void offerTaken(RedeliveryOffer offer) {
        outbox.unfinished().offerTaken(offer);
    }

    /** Sends the deliveries that were waiting for a commit. */
    public void sendCommitted() {
        outbox.sender.sendCommitted();
    }

    @Override
    public void creditAvailable() {
        groups.creditAvailable();
    }

    /** The socket has become writable again. */
    public void writable() {
        outbox.writable();
        groups.creditAvailable();
    }

    public @Nullable Subscription subscription(SubscriptionFilter filter) {
        return subscriptions.get(filter);
    }

    /** The operations that change its subscriptions. */
    public SubscriptionEditor subscriptionEditor() {
        return new SubscriptionEditor(state, outbox, groups, routes);
    }

    /** The operations that migrate this session to or from another node. */
    public SessionTransfer transfer() {
        return new SessionTransfer(this, port, outbox, routes::nextGeneration);
    }

    /** The operations that rebuild this session from stored or migrated records. */
    public SessionRestorer restorer() {
        return new SessionRestorer(this);
    }

    /**
     * Treats a restored session as just disconnected, and pauses its groups. The returned action
     * offers its messages and resumes the groups; it must run on the session's shard.
     */
    public Runnable disconnectRestored() {
        DispatchFence fence = outbox.fence(groups.orderedGroups());
        outbox.schedulePurgeIfNeeded();
        return () -> {
            if (!hasEnded()) {
                outbox.unfinished().offerToGroups();
            }
            fence.lift();
        };
    }

    /** Other nodes were told that the session has no credit, and must be told when it has. */
    public void markCreditUpdateDue() {
        groups.markCreditUpdateDue();
    }
}
