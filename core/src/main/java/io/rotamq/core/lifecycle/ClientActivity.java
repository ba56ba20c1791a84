package io.rotamq.core.lifecycle;

import io.rotamq.core.port.Clock;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.Operation;
import io.rotamq.mqtt.ReasonCode;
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
            Operation operation, ReasonCode code, Identity client, @Nullable Object detail) {
        if (operation != Operation.CONNECTION) {
            refusals.add(clock.wallMillis(), operation, code, client, Objects.toString(detail, ""));
        }
    }
}
