package io.rotamq.worker;

import io.rotamq.worker.client.Connector;
import io.rotamq.worker.client.SessionOptions;
import io.rotamq.worker.event.Decoder;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.ledger.Explanation;
import io.rotamq.worker.ledger.Subscription;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** How a worker connects and reads messages, as {@link WorkerBuilder} describes it. */
record SessionSettings(
        Connector connector,
        SessionOptions options,
        List<Subscription> subscriptions,
        Map<String, GroupOptions> groupOptions,
        boolean needsDurableGroups,
        Decoder decoder,
        @Nullable BiConsumer<Event, Explanation> onDelivery) {}
