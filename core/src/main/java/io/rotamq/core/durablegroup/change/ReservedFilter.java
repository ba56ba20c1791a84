package io.rotamq.core.durablegroup.change;

import io.rotamq.core.durablegroup.binding.GroupBinding;
import io.rotamq.core.durablegroup.binding.GroupHost;
import io.rotamq.core.durablegroup.source.GroupSource;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import org.jspecify.annotations.Nullable;

/**
 * Stands for a stream under a group's former or coming filter, so that the workers there get no
 * live messages, which would run its jobs twice. Any thread.
 *
 * @param refusal why its workers must leave; null if they may wait
 */
record ReservedFilter(GroupHost host, SubscriptionFilter name, @Nullable String refusal)
        implements GroupSource {

    @Override
    public void workersChanged() {
        if (refusal != null) {
            GroupBinding.expel(host, name, _ -> true, refusal);
        }
    }

    @Override
    public void creditAvailable() {}

    @Override
    public void unbound() {
        GroupBinding.expel(host, name, _ -> true, "the group has been deleted");
    }
}
