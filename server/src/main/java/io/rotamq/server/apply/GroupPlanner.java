package io.rotamq.server.apply;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.config.declaration.Declaration;
import io.rotamq.config.declaration.DeclaredGroup;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.settings.StreamOption;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.stream.conversion.GroupConversion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Plans how the file's groups are created and changed. A group is identified by its name. */
final class GroupPlanner {
    private static final String CREATE = "/api/v1/groups";
    private static final String FILTER = "filter";

    /** With another value of one of these, a group goes on in a new stream. */
    private static final List<String> MOVING =
            List.of(FILTER, StreamOption.KEY.key(), StreamOption.PARTITIONS.key());

    private final Plan plan;
    private final AdminClient broker;
    private final List<Declaration<DeclaredGroup>> missing = new ArrayList<>();
    private final List<Existing> existing = new ArrayList<>();

    private record Existing(Declaration<DeclaredGroup> declared, BrokerState.Group present) {
        DeclaredGroup wanted() {
            return declared.value();
        }

        SubscriptionFilter group() {
            return present.subscription().group();
        }
    }

    GroupPlanner(Plan plan, AdminClient broker, List<Declaration<DeclaredGroup>> groups)
            throws ConfigurationException {
        this.plan = plan;
        this.broker = broker;
        Map<String, List<BrokerState.Group>> byName =
                plan.state().groups().stream()
                        .collect(Collectors.groupingBy(each -> each.subscription().share()));
        for (Declaration<DeclaredGroup> declared : groups) {
            List<BrokerState.Group> named = byName.get(declared.value().name());
            if (named == null) {
                missing.add(declared);
            } else {
                existing.add(new Existing(declared, choose(declared, named)));
            }
        }
    }

    private static BrokerState.Group choose(
            Declaration<DeclaredGroup> declared, List<BrokerState.Group> named)
            throws ConfigurationException {
        for (BrokerState.Group each : named) {
            if (named.size() == 1 || each.subscription().group().equals(declared.value().group())) {
                return each;
            }
        }
        throw declared.error(
                "filter: the broker has several groups of this name, with the filters %s; write one of them, or delete the others first"
                        .formatted(
                                named.stream().map(each -> each.subscription().filter()).toList()));
    }

    /** The broker's groups that neither this file nor its configuration file has. */
    List<BrokerState.Group> unlisted() {
        Set<SubscriptionFilter> listed =
                existing.stream().map(Existing::group).collect(Collectors.toSet());
        return plan.state().groups().stream()
                .filter(each -> !each.configured() && !listed.contains(each.subscription().group()))
                .toList();
    }

    void createMissing() throws ConfigurationException, AdminClient.Failed {
        for (Declaration<DeclaredGroup> declared : missing) {
            create(declared);
        }
    }

    private void create(Declaration<DeclaredGroup> declared)
            throws ConfigurationException, AdminClient.Failed {
        DeclaredGroup wanted = declared.value();
        Map<String, String> request = new LinkedHashMap<>(wanted.ofStream());
        request.putAll(wanted.options());
        if (wanted.stream() != null) {
            request.put("stream", wanted.stream());
        }
        GroupConversion.Outcome outcome;
        try {
            outcome =
                    GroupConversion.ofPool(wanted.group(), GroupSettings.DEFAULTS, request)
                            .plan(plan.catalog());
        } catch (StreamException e) {
            throw declared.error(e.getMessage().replace("--stream NAME", "stream: NAME"));
        }
        StreamDefinition stream = outcome.stream();
        if (outcome.streamCreated() && wanted.stream() != null) {
            refuseMisspelt(declared, wanted.stream());
        }
        plan.tryOut(declared, plan.catalog().with(stream));

        Map<String, String> shown =
                new LinkedHashMap<>(Map.of(FILTER, wanted.group().filter().toString()));
        shown.putAll(Export.withoutDefaults(wanted.ofStream(), wanted.options()));
        shown.putAll(wanted.ofRule());
        shown.put("stream", stream.name() + (outcome.streamCreated() ? " (new)" : ""));

        // With everything stated, a plain group of that name passes none of its options on.
        request.put("stream", stream.name());
        request.put(StreamOption.KEY.key(), StreamOptions.describe(stream.key()));
        request.putAll(wanted.ofRule());
        request.putAll(query(wanted.group()));
        // An earlier release would refuse the field, and no plain group has an affinity.
        request.remove(GroupOption.AFFINITY.key(), "hash");
        if (wanted.start() != null && !isPlain(wanted.group())) {
            request.put("start", wanted.start());
            shown.put("start", wanted.start());
        }
        plan.add(
                new Change(
                        "create",
                        "group " + wanted.name(),
                        Change.lines(shown),
                        List.of(
                                AdminRequest.post(
                                        CREATE, Map.of("defaults", "recommended"), request)),
                        declared));
    }

    private void refuseMisspelt(Declaration<DeclaredGroup> declared, String name)
            throws ConfigurationException {
        for (StreamDefinition other :
                plan.catalog().allCovering(declared.value().group().filter())) {
            if (letters(other.name()).equalsIgnoreCase(letters(name))) {
                throw declared.error(
                        "stream: there is no stream %s; did you mean %s?"
                                .formatted(name, other.name()));
            }
        }
    }

    private static String letters(String name) {
        return name.replaceAll("[._-]", "");
    }

    /** A plain group goes on where it is. */
    private boolean isPlain(SubscriptionFilter group) throws AdminClient.Failed {
        try {
            return !broker.get(BrokerState.GROUP, query(group)).path("members").isEmpty();
        } catch (AdminClient.Failed e) {
            if (e.isRefusal()) {
                return false;
            }
            throw e;
        }
    }

    /** Those that leave a shared stream come first, because it may then be the last one's own. */
    void changeExisting() throws ConfigurationException, AdminClient.Failed {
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

    private void change(Existing group) throws ConfigurationException, AdminClient.Failed {
        StreamDefinition stream = streamOf(group);
        boolean own =
                !plan.isDeclared(stream.name())
                        && !plan.state().isConfigured(stream.name())
                        && StreamFields.isOwnedByItsGroup(stream);
        Map<String, Object> present = ofStream(group, stream);
        Map<String, @Nullable Object> ofGate = Change.differences(present, wanted(group, own));
        Map<String, @Nullable Object> ofGroup = new LinkedHashMap<>(ofGate);
        ofGroup.keySet().retainAll(MOVING);
        ofGate.keySet().removeAll(MOVING);
        boolean moves = !ofGroup.isEmpty();
        if (moves && !own && StreamFields.keepsOnlyJobs(stream)) {
            // Its next stream is its own.
            ofGroup = Change.differences(present, wanted(group, true));
            ofGroup.keySet().retainAll(MOVING);
        }
        ofGroup.putAll(differentOptions(group, present));
        checkStream(group, own, moves, ofGate.keySet());
        if (group.present().changing()
                && (moves || !ofGate.isEmpty() || ofGroup.containsKey(DeclaredGroup.TYPE))) {
            throw group.declared()
                    .error(
                            "it has yet to finish the jobs from before its last change; see rotamq"
                                    + " groups show, and apply the file after that");
        }
        if (ofGroup.isEmpty() && ofGate.isEmpty()) {
            return;
        }
        String subject = "group " + group.wanted().name();
        if (group.present().configured() && !ofGroup.isEmpty()) {
            throw group.declared().error(Plan.configured(subject, ofGroup.keySet()));
        }

        tryOut(group, ofGate, moves);
        List<String> details = new ArrayList<>(Change.lines(present, ofGroup));
        details.addAll(Change.lines(present, ofGate));
        if (moves) {
            ofGroup.put(DeclaredGroup.TYPE, group.wanted().options().get(DeclaredGroup.TYPE));
        }
        plan.add(
                new Change(
                        "change",
                        subject,
                        details,
                        patches(group, ofGate, ofGroup),
                        group.declared()));
    }

    private static List<AdminRequest> patches(
            Existing group,
            Map<String, @Nullable Object> ofGate,
            Map<String, @Nullable Object> ofGroup) {
        List<AdminRequest> requests = new ArrayList<>();
        // First, because a new stream takes these over.
        if (!ofGate.isEmpty()) {
            requests.add(AdminRequest.patch(Plan.path(group.present().stream()), Map.of(), ofGate));
        }
        if (!ofGroup.isEmpty()) {
            requests.add(AdminRequest.patch(BrokerState.GROUP, query(group.group()), ofGroup));
        }
        return requests;
    }

    /** Also adds the present values of these options to {@code present}. */
    private Map<String, @Nullable Object> differentOptions(
            Existing group, Map<String, Object> present) {
        SubscriptionDefinition subscription = group.present().subscription();
        Map<String, String> before =
                DeclaredGroup.texts(subscription.type(), subscription.options());
        before.putAll(BrokerState.defaultAdmission());
        before.put(GroupOption.PAUSED.key(), String.valueOf(subscription.paused()));
        Map<String, String> after = new LinkedHashMap<>(before);
        before.putAll(plan.state().admission(group.group()));
        after.putAll(group.wanted().options());
        after.putAll(group.wanted().ofRule());
        present.putAll(before);
        return Change.differences(before, after);
    }

    private void checkStream(Existing group, boolean own, boolean moves, Set<String> ofGate)
            throws ConfigurationException, AdminClient.Failed {
        String present = group.present().stream();
        String named = group.wanted().stream();
        Declaration<DeclaredGroup> declared = group.declared();
        if (named != null && !named.equals(present) && plan.catalog().find(named).isPresent()) {
            throw declared.error(
                    "stream: the group reads stream %s, and cannot move to one that exists; remove this line, or give the group another name"
                            .formatted(present));
        }
        if (!own && !ofGate.isEmpty()) {
            throw declared.error(
                    "%s: stream %s is not this group's own; set the option for that stream, under streams"
                            .formatted(ofGate.iterator().next(), present));
        }
        if (moves && !own && named != null) {
            throw declared.error(
                    "stream: with another filter, key or number of partitions, the group leaves stream %s for one of its own; remove this line"
                            .formatted(present));
        }
        if (moves && !broker.get(BrokerState.GROUP, query(group.group())).has("change")) {
            throw declared.error(
                    "this broker cannot change the filter, key or partitions of a group; upgrade"
                            + " it, or give the group another name");
        }
    }

    private void tryOut(Existing group, Map<String, @Nullable Object> ofGate, boolean moves)
            throws ConfigurationException {
        try {
            StreamDefinition stream = streamOf(group);
            SubscriptionDefinition next =
                    StreamOptions.subscription(
                            query(group.wanted().group()), group.wanted().options());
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
        } catch (StreamException e) {
            throw group.declared().error(e.getMessage());
        }
    }

    private static Map<String, String> query(SubscriptionFilter group) {
        return Map.of(
                "share", String.valueOf(group.shareName()), FILTER, group.filter().toString());
    }
}
