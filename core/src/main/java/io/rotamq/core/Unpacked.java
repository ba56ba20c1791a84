package io.rotamq.core;

import io.rotamq.core.durable.Content;
import io.rotamq.core.durable.Luggage;
import io.rotamq.core.durable.MessageRecord;
import io.rotamq.core.port.Clock;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.strategy.Publisher;
import java.util.HashMap;
import java.util.Map;

/** What a session that comes from another node brings, in the terms of this one. */
final class Unpacked {
    private Unpacked() {}

    /**
     * By the number that each had there, in order of arrival there, so that groups which get them
     * back keep that order.
     */
    static Map<Long, Message> messages(Luggage luggage, Shard shard, Clock clock) {
        Map<Long, Message> messages = new HashMap<>();
        Map<String, Publisher> publishers = new HashMap<>();
        for (MessageRecord record : luggage.messages()) {
            Content there = record.content();
            Content here =
                    new Content(
                            there.publish(),
                            there.publisher(),
                            shard.publishing().nextArrival(shard.now()),
                            there.arrived(),
                            there.deadline());
            Publisher publisher = publishers.computeIfAbsent(here.publisher(), Publisher::new);
            messages.put(
                    record.id(),
                    Message.restored(
                            here,
                            here.publish(),
                            publisher,
                            luggage.identities().getOrDefault(record.id(), 0L),
                            clock));
        }
        return messages;
    }
}
