package io.rotamq.core.session.lifecycle;

import io.rotamq.core.port.Clock;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.Operation;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Attributes a shard's drops and refusals to its clients. Owned by the shard. */
record ClientActivity(Map<String, SessionEntry> sessions, RecentRefusals refusals, Clock clock)
        implements Meter.ClientObserver {
    @Override
    public void dropped(String clientId, DropReason reason) {
        SessionEntry entry = sessions.get(clientId);
        if (entry != null) {
            entry.drops = DropCount.add(entry.drops, reason);
        }
    }

    @Override
    public void refused(
            Operation operation, EventType event, Identity client, @Nullable Object detail) {
        refusals.add(
                clock.wallMillis(),
                operation,
                event,
                client,
                Objects.requireNonNullElse(detail, ""));
    }
}
