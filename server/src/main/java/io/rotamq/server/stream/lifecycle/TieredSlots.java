package io.rotamq.server.stream.lifecycle;

import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.core.port.Logs;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.storage.cold.ColdTier;
import io.rotamq.storage.cold.ColdUsage;
import io.rotamq.storage.cold.TieredStore;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Extends each slot's logs into the cold tier while this node leads it. The manifest is in the
 * slot, so it is replicated and fenced with the logs.
 */
public final class TieredSlots implements Slots {
    private final Slots slots;
    private final @Nullable ColdTier tier;
    private final Map<Integer, Leadership> led = new ConcurrentHashMap<>();
    private final Set<Integer> lackingTier = ConcurrentHashMap.newKeySet();

    public TieredSlots(Slots slots, @Nullable ColdTier tier) {
        this.slots = slots;
        this.tier = tier;
    }

    @Override
    public void start(Listener listener) {
        slots.start(new Events(listener));
    }

    @Override
    public int count() {
        return slots.count();
    }

    @Override
    public int limit() {
        return slots.limit();
    }

    @Override
    public void require(Demand demand) {
        slots.require(demand);
    }

    @Override
    public @Nullable String leader(int slot) {
        return slots.leader(slot);
    }

    /** Empty if nothing is wrong. */
    public String problem() {
        return lackingTier.isEmpty()
                ? ""
                : "this node leads partitions with messages in a cold tier, but storage.cold is not"
                        + " set here";
    }

    private Logs logsOf(Leadership leadership) {
        try {
            return tier == null
                    ? withoutTier(leadership)
                    : tier.attach(leadership.store(), leadership.logs());
        } catch (StoreException e) {
            return _ -> {
                throw new StoreException(
                        "cannot read the cold tier's manifest: " + e.getMessage(), e);
            };
        }
    }

    /** Offloaded records would look trimmed, and groups would skip them. */
    private Logs withoutTier(Leadership leadership) {
        Set<String> offloaded =
                ColdUsage.byLog(visitor -> leadership.store().forEach(Store.Kind.META, visitor))
                        .keySet();
        if (!offloaded.isEmpty()) {
            lackingTier.add(leadership.slot());
        }
        return name -> {
            if (offloaded.contains(name)) {
                throw new StoreException(problem());
            }
            return leadership.logs().open(name);
        };
    }

    private final class Events implements Listener {
        private final Listener listener;

        Events(Listener listener) {
            this.listener = listener;
        }

        @Override
        public void elected(Leadership plain) {
            Leadership tiered =
                    new Leadership(plain.slot(), plain.epoch(), plain.store(), logsOf(plain));
            led.put(plain.slot(), tiered);
            listener.elected(tiered);
        }

        @Override
        public void resigning(Leadership plain, Runnable done) {
            listener.resigning(Objects.requireNonNull(led.get(plain.slot())), done);
        }

        @Override
        public void revoked(Leadership plain) {
            Leadership tiered = Objects.requireNonNull(led.remove(plain.slot()));
            lackingTier.remove(plain.slot());
            if (tier != null && tiered.logs() instanceof TieredStore store) {
                tier.detach(store);
            }
            listener.revoked(tiered);
        }

        @Override
        public void leaderChanged(int slot, @Nullable String node) {
            listener.leaderChanged(slot, node);
        }
    }
}
