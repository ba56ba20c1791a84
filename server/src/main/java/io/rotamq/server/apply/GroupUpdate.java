package io.rotamq.server.apply;

import io.rotamq.config.declaration.Declaration;
import io.rotamq.config.declaration.DeclaredGroup;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.settings.StreamOption;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.group.conversion.GroupPatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Plans the requests that make existing groups what the file says. */
final class GroupUpdate {
    private static final String FILTER = "filter";

    /** With another value of one of these, a group goes on in a new stream. */
    private static final List<String> MOVING =
            List.of(FILTER, StreamOption.KEY.key(), StreamOption.PARTITIONS.key());

    private final Plan plan;

    /** The streams after the new groups, and before any change. */
    private final Set<String> streams = new HashSet<>();

    /**
     * @param isNew whether this plan creates it, in a stream that exists
     */
    record Existing(Declaration<DeclaredGroup> declared, BrokerState.Group present, boolean isNew) {
        DeclaredGroup wanted() {
            return declared.value();
        }

        SubscriptionFilter group() {
            return present.definition().group();
        }
    }

    GroupUpdate(Plan plan) {
        this.plan = plan;
    }

    /** Those that leave a shared stream come first, because it may then be the last one's own. */
    void changeAll(List<Existing> existing) throws ConfigurationException {
        plan.catalog().streams().forEach(each -> streams.add(each.name()));
        List<Existing> staying = new ArrayList<>();
        for (Existing each : existing) {
            Map<String, Object> present = ofStream(each, streamOf(each));
            if (Collections.disjoint(
                    Change.differences(present, wanted(each, false)).keySet(), MOVING)) {
                staying.add(each);
            } else {
                change(each);
            }
        }
        for (Existing each : staying) {
            change(each);
        }
    }

    private StreamDefinition streamOf(Existing group) {
        return plan.catalog().find(group.present().stream()).orElseThrow();
    }

    /** A group that has left the stream that the file names has taken its type along. */
    private Map<String, String> wantedOptions(Existing group) {
        boolean reads = group.present().stream().equals(group.wanted().stream());
        return group.wanted()
                .optionsWith(
                        reads
                                ? streamOf(group).defaultType()
                                : group.present().definition().type());
    }

    private static Map<String, Object> ofStream(Existing group, StreamDefinition stream) {
        Map<String, Object> fields =
                new LinkedHashMap<>(Map.of(FILTER, group.group().filter().toString()));
        Map<String, Object> all = StreamFields.of(stream);
        DeclaredGroup.OF_STREAM.stream()
                .map(StreamOption::key)
                .filter(all::containsKey)
                .forEach(key -> fields.put(key, all.get(key)));
        return fields;
    }

    /**
     * What the file leaves out has its default in a group's own stream, and stays in any other. The
     * key always stays, since the default would put the jobs in another order.
     */
    private Map<String, Object> wanted(Existing group, boolean ownStream)
            throws ConfigurationException {
        StreamDefinition stream = streamOf(group);
        DeclaredGroup wanted = group.wanted();
        if (!ownStream && wanted.ofStream().isEmpty() && wanted.group().equals(group.group())) {
            return ofStream(group, stream);
        }
        Map<String, Object> base = StreamFields.of(stream);
        base.remove(StreamOption.SLOTS.key());
        if (ownStream) {
            DeclaredGroup.OF_STREAM.forEach(option -> base.remove(option.key()));
            base.put(StreamOption.KEY.key(), StreamOptions.describe(stream.key()));
        }
        try {
            Map<String, Object> fields =
                    ofStream(group, StreamOptions.stream(base, wanted.ofStream()));
            fields.put(FILTER, wanted.group().filter().toString());
            return fields;
        } catch (StreamException e) {
            throw group.declared().error(e.getMessage());
        }
    }

    private void change(Existing group) throws ConfigurationException {
        StreamDefinition stream = streamOf(group);
        boolean own =
                isFree(stream.name())
                        && StreamFields.isOwnedByItsGroup(stream)
                        && !plan.isDeclared(String.valueOf(group.wanted().stream()));
        Map<String, Object> present = ofStream(group, stream);
        Map<String, @Nullable Object> ofGroup = differences(group, own, true);
        boolean moves = !ofGroup.isEmpty();
        checkStream(group, own, moves);
        Map<String, @Nullable Object> ofGate = differentGate(group, own, moves);
        if (moves && StreamFields.keepsOnlyJobs(stream)) {
            // Its next stream is its own.
            ofGroup = differences(group, true, true);
        }
        if (!group.isNew()) {
            ofGroup.putAll(differentOptions(group, present));
        }
        if (ofGroup.isEmpty() && ofGate.isEmpty()) {
            return;
        }
        String subject = "group " + group.wanted().name();
        if (group.present().configured() && !ofGroup.isEmpty()) {
            throw group.declared().error(Plan.configured(subject, ofGroup.keySet()));
        }
        String type = wantedOptions(group).get(DeclaredGroup.TYPE);
        tryOut(group, ofGate, moves);
        List<String> details = new ArrayList<>(Change.lines(present, ofGroup));
        details.addAll(Change.lines(present, ofGate));
        if (!ofGate.isEmpty() && group.wanted().ofStream().containsKey(StreamOption.KEY.key())) {
            plan.catalog()
                    .find(group.present().reads())
                    .ifPresent(reads -> StreamFields.confirmKey(reads, ofGate));
        }
        if (moves) {
            ofGroup.put(DeclaredGroup.TYPE, type);
            ofGroup.putAll(plan.state().overridingRule(group.wanted()));
            plan.move(group.group(), group.wanted().group());
        }
        plan.add(
                new Change(
                        "change",
                        subject,
                        details,
                        patches(group, ofGate, ofGroup),
                        group.declared()));
    }

    /** Whether neither this file nor the broker's says what the stream is like. */
    private boolean isFree(String stream) {
        return !plan.isDeclared(stream) && !plan.state().isConfigured(stream);
    }

    /** Those of the options that move a group, or else those of the gate. */
    private Map<String, @Nullable Object> differences(Existing group, boolean own, boolean moving)
            throws ConfigurationException {
        Map<String, @Nullable Object> all =
                Change.differences(ofStream(group, streamOf(group)), wanted(group, own));
        all.keySet().removeIf(key -> MOVING.contains(key) != moving);
        return all;
    }

    /**
     * A group takes the gate of the stream that it leaves along. So the gate is a group's own only
     * if no other group still has jobs in the stream that it reads.
     */
    private Map<String, @Nullable Object> differentGate(Existing group, boolean own, boolean moves)
            throws ConfigurationException {
        String reads = group.present().reads();
        boolean ownGate =
                own
                        && isFree(reads)
                        && plan.readers(reads)
                                .allMatch(each ->
                                        each.equals(group.present())
                                                || (each.unfinished() == 0
                                                        && !staysIn(each, reads)));
        if (ownGate) {
            return differences(group, true, false);
        }
        Set<String> stated = differences(group, false, false).keySet();
        if (!stated.isEmpty()) {
            throw group.declared()
                    .error(
                            (own
                                            ? "%s: the group shares stream %s until a change has"
                                                  + " ended; see rotamq groups list, and apply the"
                                                  + " file after that"
                                            : "%s: stream %s is not this group's own; set the"
                                                    + " option for that stream, under streams")
                                    .formatted(
                                            stated.iterator().next(),
                                            own ? reads : group.present().stream()));
        }
        Set<String> inherited = differences(group, true, false).keySet();
        if (moves && !inherited.isEmpty() && StreamFields.keepsOnlyJobs(streamOf(group))) {
            throw group.declared()
                    .error(
                            "its new stream takes %s over from stream %s; write that here too, at least until the change has ended"
                                    .formatted(String.join(" and ", inherited), reads));
        }
        return new HashMap<>();
    }

    private boolean staysIn(BrokerState.Group group, String stream) {
        return plan.catalog()
                .find(stream)
                .flatMap(each -> each.group(group.definition().group()))
                .isPresent();
    }

    private static List<AdminRequest> patches(
            Existing group,
            Map<String, @Nullable Object> ofGate,
            Map<String, @Nullable Object> ofGroup) {
        List<AdminRequest> requests = new ArrayList<>();
        // First, because a new stream takes these over.
        if (!ofGate.isEmpty()) {
            requests.add(AdminRequest.patch(Plan.path(group.present().reads()), Map.of(), ofGate));
        }
        if (!ofGroup.isEmpty()) {
            requests.add(
                    AdminRequest.patch(
                            BrokerState.GROUP, GroupPlanner.query(group.group()), ofGroup));
        }
        return requests;
    }

    /** Also adds the present values of these options to {@code present}. */
    private Map<String, @Nullable Object> differentOptions(
            Existing group, Map<String, Object> present) {
        GroupDefinition definition = group.present().definition();
        if (definition.type().label().equals(wantedOptions(group).get(DeclaredGroup.TYPE))) {
            definition = definition.withoutUnusedAffinity();
        }
        Map<String, String> before = DeclaredGroup.texts(definition.type(), definition.options());
        before.putAll(BrokerState.defaultAdmission());
        before.put(GroupOption.PAUSED.key(), String.valueOf(definition.paused()));
        Map<String, String> after = new LinkedHashMap<>(before);
        before.putAll(plan.state().admission(group.group()));
        after.putAll(wantedOptions(group));
        after.putAll(group.wanted().ofRule());
        present.putAll(before);
        return Change.differences(before, after);
    }

    /** The file may go on naming a stream that the group has left by a change. */
    private void checkStream(Existing group, boolean own, boolean moves)
            throws ConfigurationException {
        String present = group.present().stream();
        String named = group.wanted().stream();
        Declaration<DeclaredGroup> declared = group.declared();
        if (named != null
                && !named.equals(present)
                && !group.present().formerStreams().contains(named)
                && streams.contains(named)) {
            ConfigurationException problem =
                    declared.error(
                            "stream: the group reads stream %s, and cannot move to one that exists; remove this line, or give the group another name"
                                    .formatted(present));
            // The line may be older than the change that has given this name to another group's
            // stream.
            if (!isFree(named) || !isMadeByChange(named)) {
                throw problem;
            }
            plan.warn(String.valueOf(problem.getMessage()));
        }
        if (moves && !own && named != null && (named.equals(present) || plan.isDeclared(named))) {
            throw declared.error(
                    "stream: with another filter, key or number of partitions, the group leaves stream %s for one of its own; remove this line"
                            .formatted(present));
        }
    }

    private boolean isMadeByChange(String stream) {
        return plan.state().groups().stream()
                .anyMatch(each -> each.stream().equals(stream) && !each.formerStreams().isEmpty());
    }

    private void tryOut(Existing group, Map<String, @Nullable Object> ofGate, boolean moves)
            throws ConfigurationException {
        try {
            StreamDefinition stream = streamOf(group);
            GroupDefinition next =
                    StreamOptions.group(
                            GroupPlanner.query(group.wanted().group()), wantedOptions(group));
            GroupPatch.refuseUnusedAffinity(next);
            Map<String, Object> fields = StreamFields.of(stream);
            Catalog catalog = plan.catalog().merge(StreamOptions.stream(fields, ofGate));
            stream = catalog.get(stream.name());
            if (!moves) {
                plan.tryOut(group.declared(), catalog.with(stream.with(next)));
                return;
            }
            String name = catalog.freeName(next.share(), "");
            StreamDefinition successor =
                    StreamOptions.stream(
                            Map.of("name", name, "topics", List.of(next.filter().toString())),
                            Map.of());
            StreamDefinition rest = stream.without(group.group());
            catalog = catalog.with(rest).with(successor.with(next));
            if (plan.isDeclared(rest.name()) && plan.state().endsWithItsGroups(rest)) {
                throw StreamException.conflict(
                        "stream %s ends when this group leaves it; remove it from streams"
                                .formatted(rest.name()));
            }
            plan.tryOut(group.declared(), catalog);
            if (plan.state().endsWithItsGroups(rest)) {
                plan.reduceTo(
                        new Catalog(
                                plan.catalog().streams().stream()
                                        .filter(each -> !each.name().equals(rest.name()))
                                        .toList()));
            }
        } catch (StreamException e) {
            throw group.declared().error(e.getMessage());
        }
    }
}
