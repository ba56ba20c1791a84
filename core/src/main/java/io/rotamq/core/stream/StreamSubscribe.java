package io.rotamq.core.stream;

import io.rotamq.core.durablegroup.binding.GroupBinding;
import io.rotamq.core.durablegroup.change.RunningChanges;
import io.rotamq.core.plaingroup.choice.ChoiceRequest;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings.Settle;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.worker.progress.DatabaseClaim;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of one SUBSCRIBE packet that concerns durable groups: admits workers, and declares
 * groups from the user properties {@code subscription-type} and {@code start}. Used on the client's
 * shard, after authorization.
 *
 * <p>A plain group settles explicitly only by CONNECT, since released workers rely on its refusal
 * of {@code settle=explicit} here.
 */
public final class StreamSubscribe {
    private static final EventType NOT_DURABLE = EventType.warning("subscription_not_durable");
    private static final int MAX_NAMED_GROUPS = 5;
    private static final String NEEDS_DURABLE = "settle=explicit needs a durable group; ";

    private final Streams streams;
    private final int shard;
    private final String clientId;
    private final boolean mqtt5;
    private final List<UserProperty> properties;
    private final ChoiceRequest request;
    private final ClientDeclarations declarations;
    private final @Nullable SubscriptionFilter found;

    /** The decision about one shared subscription. */
    public sealed interface Admission {
        /** No stream is involved. */
        record Ordinary() implements Admission {}

        /** The client may consume, at QoS 1. */
        record Durable(boolean exclusive) implements Admission {}

        record Refused(ReasonCode code, String reason) implements Admission {}
    }

    /**
     * @param found the group that the client has looked up by its name, if any
     */
    public StreamSubscribe(
            Streams streams,
            int shard,
            String clientId,
            boolean mqtt5,
            List<UserProperty> properties,
            @Nullable SubscriptionFilter found) {
        this.found = found;
        this.mqtt5 = mqtt5;
        this.streams = streams;
        this.shard = shard;
        this.clientId = clientId;
        this.properties = properties;
        this.request = ChoiceRequest.of(properties);
        this.declarations = new ClientDeclarations(streams, shard, request);
    }

    public ChoiceRequest request() {
        return request;
    }

    public Admission admit(SubscriptionFilter group, int qos) {
        if (request instanceof ChoiceRequest.Invalid(String reason)) {
            return new Admission.Refused(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, reason);
        }
        String settle = property("settle");
        if (settle != null && !isExplicit() && !settle.strip().equalsIgnoreCase("puback")) {
            return new Admission.Refused(
                    ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, "settle must be explicit or puback");
        }
        Admission admission = admitWorker(group, qos);
        if (admission instanceof Admission.Durable) {
            return admitDatabase(group, admission);
        }
        return admission instanceof Admission.Ordinary && isExplicit()
                ? new Admission.Refused(
                        ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, NEEDS_DURABLE + advice(group))
                : admission;
    }

    /** The database that a worker names is stored like a declaration, unless it is known. */
    private Admission admitDatabase(SubscriptionFilter group, Admission granted) {
        DatabaseClaim claim = DatabaseClaim.of(properties);
        if (claim == null || !streams.allNodesHave(DatabaseClaim.FEATURE_LEVEL)) {
            return granted;
        }
        try {
            Catalog catalog = streams.catalog();
            if (!claim.applyTo(catalog, group, this::hasOtherWorker).equals(catalog)) {
                boolean busy = claim.find(catalog, group).filter(this::hasOtherWorker).isPresent();
                declarations.store(group, current -> claim.applyTo(current, group, _ -> busy));
            }
            return granted;
        } catch (StreamException e) {
            return new Admission.Refused(
                    e.kind() == StreamException.Kind.UNAVAILABLE
                            ? ReasonCode.UNSPECIFIED_ERROR
                            : ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
                    e.getMessage());
        }
    }

    /** Whether the reason of a refusal is only that a plain group has no explicit settlement. */
    public static boolean isNotDurable(@Nullable String reason) {
        return reason != null && reason.startsWith(NEEDS_DURABLE);
    }

    /**
     * Beside a durable group with the same filter or share name, the other is probably mistyped.
     */
    private String advice(SubscriptionFilter group) {
        List<String> durable =
                streams.catalog().streams().stream()
                        .flatMap(stream -> stream.groups().stream())
                        .map(GroupDefinition::group)
                        .filter(each ->
                                each.filter().equals(group.filter())
                                        || Objects.equals(each.shareName(), group.shareName()))
                        .map(each -> "'" + each + "'")
                        .sorted()
                        .toList();
        if (durable.isEmpty()) {
            return "make this one durable with: rotamq groups make-durable '" + group + "'";
        }
        int named = Math.min(durable.size(), MAX_NAMED_GROUPS);
        return "did you mean "
                + String.join(" or ", durable.subList(0, named))
                + (named < durable.size()
                        ? " or one of " + (durable.size() - named) + " more?"
                        : "?");
    }

    /** Whether the client asks to settle its jobs by publishing. */
    public boolean isExplicit() {
        String settle = property("settle");
        return settle != null && settle.strip().equalsIgnoreCase("explicit");
    }

    /** Whether the client asks for the id, time and publisher of its jobs. */
    public boolean wantsDetails() {
        String job = property("rotamq-job");
        return job != null && job.strip().equalsIgnoreCase("details");
    }

    private Admission admitWorker(SubscriptionFilter group, int qos) {
        Optional<GroupDefinition> changed = streams.catalog().reserving(group);
        if (changed.isPresent()) {
            return admitToChanged(group, changed.get(), qos);
        }
        GroupType asked = askedType();
        Optional<StreamDefinition> stream = declarations.likeliestStream(group);
        GroupDefinition existing = stream.flatMap(each -> each.group(group)).orElse(null);
        if (existing == null && !declares(stream.orElse(null))) {
            if (asked != null && stream.isPresent() && !isExplicit()) {
                reportPlain(group, stream.get());
            }
            return new Admission.Ordinary();
        }
        try {
            if (stream.isPresent()) {
                declarations.checkKey(stream.get());
            }
            if (existing == null) {
                GroupType type =
                        asked != null
                                ? asked
                                : stream.map(StreamDefinition::defaultType)
                                        .orElse(GroupType.SHARED);
                checkQos(qos);
                declarations.declare(group, type, property("start"));
                if (streams.catalog().serving(group).isEmpty()) {
                    // A cluster adopts it with the commit.
                    return new Admission.Durable(type == GroupType.EXCLUSIVE);
                }
                // Again, since another client may have declared it first.
                return admitWorker(group, qos);
            }
            if (asked != null && asked != existing.type()) {
                throw StreamException.conflict(
                        "the durable group is "
                                + existing.type().label()
                                + ", not "
                                + asked.label());
            }
            checkQos(qos);
            checkVersion(existing);
            boolean exclusive = existing.type() == GroupType.EXCLUSIVE;
            return exclusive && hasOtherWorker(existing)
                    ? new Admission.Refused(
                            ReasonCode.QUOTA_EXCEEDED, "the group is exclusive and has its worker")
                    : new Admission.Durable(exclusive);
        } catch (StreamException e) {
            return new Admission.Refused(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, e.getMessage());
        }
    }

    /** With a coming filter a worker waits; with a former one it would run the jobs again. */
    private Admission admitToChanged(SubscriptionFilter name, GroupDefinition group, int qos) {
        if (name.equals(found)) {
            // The code of a passing failure, after which a runner connects again.
            return new Admission.Refused(
                    ReasonCode.UNSPECIFIED_ERROR,
                    "the group's filter has just changed; look it up again");
        }
        GroupDefinition next = group;
        while (next.change() != null && !name.equals(next.group())) {
            next = next.afterFirstChange();
        }
        if (!name.equals(next.group())) {
            return new Admission.Refused(
                    ReasonCode.TOPIC_FILTER_INVALID, RunningChanges.redirection(next));
        }
        try {
            checkQos(qos);
            checkVersion(next);
            return new Admission.Durable(next.type() == GroupType.EXCLUSIVE);
        } catch (StreamException e) {
            return new Admission.Refused(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, e.getMessage());
        }
    }

    /**
     * Reports whether all declarations were stored, at once if there are none. SUBACK waits for it.
     */
    public void afterCommit(Consumer<Boolean> then) {
        declarations.afterCommit(then);
    }

    /** Whether a declaration awaits its commit. */
    public boolean isDeclaring() {
        return declarations.isPending();
    }

    /** Whether the packet asks to create this group as a durable one. */
    public boolean wouldDeclare(SubscriptionFilter group) {
        return !properties.isEmpty() && declares(declarations.likeliestStream(group).orElse(null));
    }

    private void checkVersion(GroupDefinition group) throws StreamException {
        if (!mqtt5 && group.get(GroupOption.SETTLE) == Settle.EXPLICIT) {
            throw StreamException.invalid("the group has settle: explicit, which needs MQTT 5");
        }
    }

    private static void checkQos(int qos) throws StreamException {
        if (qos == 0) {
            throw StreamException.invalid(GroupBinding.NEEDS_QOS_1);
        }
    }

    private @Nullable GroupType askedType() {
        return request instanceof ChoiceRequest.Asked asked
                ? GroupType.valueOf(asked.type().name())
                : null;
    }

    /** A type alone can be had on a plain group too, but only a stream has a {@code start}. */
    private boolean declares(@Nullable StreamDefinition stream) {
        boolean starts = property("start") != null;
        boolean typed = request instanceof ChoiceRequest.Asked;
        return stream == null ? starts && typed : starts || (typed && stream.clientSubscriptions());
    }

    private void reportPlain(SubscriptionFilter group, StreamDefinition stream) {
        String detail =
                "stream %s has no client-subscriptions, so %s is plain"
                        .formatted(stream.name(), group);
        streams.host()
                .loop(shard)
                .meter()
                .event(NOT_DURABLE, LogSubject.of("client", clientId), detail);
    }

    private @Nullable String property(String name) {
        for (UserProperty property : properties) {
            if (property.name().equals(name)) {
                return property.value();
            }
        }
        return null;
    }

    private boolean hasOtherWorker(GroupDefinition group) {
        return streams.backend().remoteWorkers(group).stream()
                        .anyMatch(other -> !other.equals(clientId))
                || GroupBinding.connectedWorkers(streams.host(), group.group()).stream()
                        .anyMatch(worker -> !worker.recipient().clientId().equals(clientId));
    }
}
