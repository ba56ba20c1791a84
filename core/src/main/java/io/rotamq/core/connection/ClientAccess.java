package io.rotamq.core.connection;

import io.rotamq.core.connection.access.AccessRequest;
import io.rotamq.core.connection.ratelimit.RateLimit;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Authorizer.Answer;
import io.rotamq.core.port.Authorizer.Decision;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.TopicPermissions;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.Subscription;
import io.rotamq.core.stream.delay.DelayedTopic;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.SubscribeRequest;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes one connection's requests, and caches the answers of an authorization service. An
 * answer about a publish that has just expired is used while it is refreshed, and a permission for
 * as long as the service fails. Owned by the connection's shard.
 *
 * <p>An outage is never reported as a denial, because an MQTT 3 publish would then be acknowledged
 * and dropped.
 */
final class ClientAccess {
    private static final int MAX_CACHE_BYTES = 128 * 1024;
    private static final int ENTRY_BYTES = 160;

    private final EventLoop loop;
    private final Authorizer authorizer;
    private final Identity identity;
    private final Predicate<TopicName> isMatched;
    private final BiPredicate<Subscribe, SubscriptionFilter> isDurable;

    /** Least recently used first; null until the service is asked. */
    private @Nullable SequencedMap<AccessRequest, Entry> cache;

    private int cacheBytes;
    private long settingsVersion;

    /** Publishers repeat their topic, which then needs no key. */
    private @Nullable Entry latest;

    private static final class Entry {
        final AccessRequest request;
        Decision decision = Decision.ASK;

        /** Whether the decision only stands in for an answer that the service did not give. */
        boolean outage;

        boolean refreshing;
        long refreshAt = Long.MIN_VALUE;
        long usableUntil = Long.MIN_VALUE;

        Entry(AccessRequest request) {
            this.request = request;
        }
    }

    /** A request is not granted; after an {@code outage} the client may try it again. */
    record Refusal(String reason, boolean outage) {
        ReasonCode code() {
            return outage ? ReasonCode.UNSPECIFIED_ERROR : ReasonCode.NOT_AUTHORIZED;
        }

        static @Nullable Refusal of(Decision decision, boolean outage) {
            return decision instanceof Decision.Denied(var reason)
                    ? new Refusal(reason, outage)
                    : null;
        }
    }

    ClientAccess(
            EventLoop loop,
            Authorizer authorizer,
            Identity identity,
            Predicate<TopicName> isMatched,
            BiPredicate<Subscribe, SubscriptionFilter> isDurable) {
        this.isDurable = isDurable;
        this.isMatched = isMatched;
        this.loop = loop;
        this.authorizer = authorizer;
        this.identity = identity;
        this.settingsVersion = authorizer.settingsVersion();
    }

    RateLimit rateLimit() {
        return authorizer.rateLimit(identity);
    }

    /** Null if the publish is allowed. */
    @Nullable Refusal refusal(Publish publish) {
        Decision decision = local(publish);
        if (!decision.equals(Decision.ASK)) {
            return Refusal.of(decision, false);
        }
        Entry entry = entry(publish);
        return Refusal.of(entry.decision, entry.outage);
    }

    /**
     * Whether a publish to {@code $delayed} has subscribers of that very topic, and may reach them.
     */
    boolean reachesAtOnce(Publish publish) {
        if (!isMatched.test(publish.topic())) {
            return false;
        }
        Decision decision = local(publish);
        return (decision.equals(Decision.ASK) ? entry(publish).decision : decision)
                instanceof Decision.Allowed;
    }

    /** What one filter of a SUBSCRIBE asks for. */
    AccessRequest.Subscribing request(Subscribe subscribe, SubscriptionFilter filter, int qos) {
        boolean durable =
                filter.isShared()
                        && !authorizer.allowsEverything()
                        && isDurable.test(subscribe, filter);
        return new AccessRequest.Subscribing(filter, qos, durable);
    }

    /** Null if the subscription is allowed. An outage does not take away one that exists. */
    @Nullable Refusal refusal(AccessRequest.Subscribing request, Session session) {
        Decision decision = authorizer.decide(identity, request);
        Entry entry = cache == null || !decision.equals(Decision.ASK) ? null : cache.get(request);
        if (entry == null) {
            return Refusal.of(decision, false);
        }
        Subscription existing = session.subscription(request.filter());
        boolean stays = entry.outage && existing != null && existing.grant().qos() >= request.qos();
        return stays ? null : Refusal.of(entry.decision, entry.outage);
    }

    /** Why the service could not be asked about one of the filters; null if it could. */
    @Nullable String outage(Subscribe subscribe, Session session) {
        for (SubscribeRequest each : subscribe.requests()) {
            SubscriptionFilter filter =
                    cache == null ? null : SubscriptionFilter.parse(each.filter());
            Refusal refusal =
                    filter == null
                            ? null
                            : refusal(request(subscribe, filter, each.qos()), session);
            if (refusal != null && refusal.outage()) {
                return refusal.reason();
            }
        }
        return null;
    }

    /** Whether the publish need not wait for the service. */
    boolean canDecide(Publish publish) {
        return unanswered(publish) == null;
    }

    private Decision local(Publish publish) {
        return TopicPermissions.decide(
                authorizer, identity, publish.topic(), publish.qos(), publish.retain());
    }

    /** The requests of a packet for which it must wait; null if there are none. */
    @Nullable Deque<AccessRequest> unanswered(Packet packet) {
        if (!authorizer.asksService()) {
            return null;
        }
        evict(); // only here, so that all answers for one packet stay until it is handled
        if (packet instanceof Subscribe subscribe) {
            return unanswered(subscribe);
        }
        if (!(packet instanceof Publish publish)) {
            return null;
        }
        if (!DelayedTopic.isDelayed(publish.topic())) {
            return addUnanswered(publish, null);
        }
        DelayedTopic delayed = TopicPermissions.delayable(publish.topic());
        Deque<AccessRequest> missing =
                delayed == null ? null : addUnanswered(delayed.retarget(publish), null);
        return isMatched.test(publish.topic()) ? addUnanswered(publish, missing) : missing;
    }

    private @Nullable Deque<AccessRequest> addUnanswered(
            Publish publish, @Nullable Deque<AccessRequest> missing) {
        Entry entry = local(publish).equals(Decision.ASK) ? entry(publish) : null;
        if (entry == null || isUsable(entry)) {
            return missing;
        }
        Deque<AccessRequest> all = missing == null ? new ArrayDeque<>(1) : missing;
        all.add(entry.request);
        return all;
    }

    private @Nullable Deque<AccessRequest> unanswered(Subscribe subscribe) {
        Deque<AccessRequest> missing = new ArrayDeque<>();
        for (SubscribeRequest each : subscribe.requests()) {
            SubscriptionFilter filter = SubscriptionFilter.parse(each.filter());
            AccessRequest.Subscribing request =
                    filter == null ? null : request(subscribe, filter, each.qos());
            if (request != null
                    && missing.size() < loop.settings().limits().maximumSubscriptions()
                    && authorizer.decide(identity, request).equals(Decision.ASK)) {
                // A subscription lasts, so it gets no answer that has expired.
                Entry entry = entry(request);
                if (loop.now() >= entry.refreshAt) {
                    missing.add(entry.request);
                }
            }
        }
        return missing.isEmpty() ? null : missing;
    }

    /** Asks one at a time, and after a failure no further; {@code then} runs on the shard. */
    void ask(Deque<AccessRequest> requests, BooleanSupplier wanted, Runnable then) {
        AccessRequest next = requests.poll();
        if (next == null || !wanted.getAsBoolean()) {
            then.run();
            return;
        }
        call(
                next,
                answer -> {
                    store(entry(next), answer);
                    while (answer.failed() && !requests.isEmpty()) {
                        store(entry(requests.remove()), answer);
                    }
                    ask(requests, wanted, then);
                });
    }

    private void call(AccessRequest request, Consumer<Answer> then) {
        authorizer.ask(
                identity,
                request,
                answer ->
                        loop.execute(() -> {
                            if (answer.failed()) {
                                loop.meter().count(Counter.AUTHORIZATION_FAILURES);
                            }
                            then.accept(answer);
                        }));
    }

    /** After a reload, each answer is asked for again before it is used. */
    void expireIfReloaded() {
        long before = settingsVersion;
        settingsVersion = authorizer.settingsVersion();
        if (cache != null && settingsVersion != before) {
            cache.values()
                    .forEach(entry -> {
                        entry.refreshAt = Long.MIN_VALUE;
                        entry.usableUntil = Long.MIN_VALUE;
                    });
        }
    }

    private boolean isUsable(Entry entry) {
        long now = loop.now();
        if (now < entry.refreshAt) {
            return true;
        }
        if (now >= entry.usableUntil) {
            return false;
        }
        if (!entry.refreshing) {
            entry.refreshing = true;
            call(entry.request, answer -> store(entry, answer));
        }
        return true;
    }

    private void store(Entry entry, Answer answer) {
        entry.refreshing = false;
        entry.refreshAt = loop.now() + answer.validMillis();
        if (answer.failed()
                && entry.decision instanceof Decision.Allowed
                && entry.request instanceof AccessRequest.Publishing) {
            entry.usableUntil = Long.MAX_VALUE;
        } else {
            entry.outage = answer.failed();
            entry.decision = answer.decision();
            entry.usableUntil = entry.refreshAt + (answer.failed() ? 0 : answer.validMillis());
        }
    }

    private Entry entry(Publish publish) {
        if (latest != null
                && latest.request instanceof AccessRequest.Publishing known
                && known.topic().equals(publish.topic())
                && known.qos() == publish.qos()
                && known.retain() == publish.retain()) {
            return latest;
        }
        return entry(
                new AccessRequest.Publishing(publish.topic(), publish.qos(), publish.retain()));
    }

    private Entry entry(AccessRequest request) {
        if (cache == null) {
            cache = new LinkedHashMap<>();
        }
        Entry entry = cache.get(request);
        if (entry == null) {
            entry = new Entry(request);
            cacheBytes += weight(request);
        }
        cache.putLast(request, entry);
        latest = entry;
        return entry;
    }

    private void evict() {
        while (cache != null && cacheBytes > MAX_CACHE_BYTES && cache.size() > 1) {
            cacheBytes -= weight(cache.pollFirstEntry().getKey());
        }
    }

    private static int weight(AccessRequest request) {
        return ENTRY_BYTES
                + 2
                        * (request instanceof AccessRequest.Subscribing each
                                        ? each.filter().toString()
                                        : request.text())
                                .length();
    }
}
