package io.rotamq.core.session.lifecycle;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.memory.budget.SessionMemory;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.session.NonSharedSubscriptionIndex;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.SessionPort;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.mqtt.Will;
import org.jspecify.annotations.Nullable;

/** Creates the sessions of one shard and charges them to the session memory budget. */
public final class SessionFactory {
    private final SessionPort port;
    private final Routes routes;
    private final NonSharedSubscriptionIndex plain;
    private final MemoryBudget memory;

    public SessionFactory(
            SessionPort port,
            Routes routes,
            NonSharedSubscriptionIndex plain,
            MemoryBudget memory) {
        this.port = port;
        this.routes = routes;
        this.plain = plain;
        this.memory = memory;
    }

    /** Null if the budget is exhausted. */
    @Nullable SessionEntry create(String clientId) {
        SessionMemory sessionMemory = SessionMemory.reserve(clientId, memory);
        return sessionMemory == null ? null : entry(clientId, sessionMemory);
    }

    /** Ignores the budget: a recovered or migrated session exists nowhere else. */
    SessionEntry recreate(SessionRecord record) {
        SessionMemory sessionMemory = SessionMemory.restored(record.clientId(), memory);
        SessionEntry entry = entry(record.clientId(), sessionMemory);
        Will will = record.will();
        if (will != null) {
            sessionMemory.restore(will);
            entry.pendingWill = will;
        }
        return entry;
    }

    Routes routes() {
        return routes;
    }

    boolean hasMemory() {
        return !memory.isExhausted() && !port.memory().isExhausted();
    }

    private SessionEntry entry(String clientId, SessionMemory sessionMemory) {
        return new SessionEntry(new Session(clientId, port, routes, plain, sessionMemory));
    }
}
