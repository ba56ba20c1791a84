package io.rotamq.core.stream;

import io.rotamq.core.durablegroup.binding.GroupHost;
import io.rotamq.core.job.retry.DeadLetterSink;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.stream.delay.DelayedSink;
import io.rotamq.mqtt.topic.SubscriptionFilter;

/** What streams need from the node. Any thread. */
public interface StreamHost extends GroupHost {
    @Override
    Routes routes();

    /** Checks the access of those who joined a group while it was plain. */
    void becameDurable(SubscriptionFilter group);

    DeadLetterSink deadLetters(int shard);

    DelayedSink delayed(int shard);
}
