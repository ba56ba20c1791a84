package io.rotamq.server.apply;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.config.declaration.Declaration;
import io.rotamq.config.declaration.DeclarationFile;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.settings.SecuritySettings.AclRule;
import io.rotamq.config.settings.StreamOption;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes that make a broker match a file. Each is planned on a copy of the broker's catalog,
 * and then the broker tries them all, so that a mistake is found before anything is changed.
 */
final class Plan {
    private final BrokerState state;
    private final boolean discards;
    private final Set<String> declaredStreams = new HashSet<>();
    private final List<Change> changes = new ArrayList<>();
    private final List<Change> deletions = new ArrayList<>();
    private final List<String> kept = new ArrayList<>();
    private final List<String> losses = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** The changes that lower a limit of a stream which is not empty. */
    private final List<Change> lowering = new ArrayList<>();

    /** By their present names, the names of the groups that get a new filter. */
    private final Map<SubscriptionFilter, SubscriptionFilter> moves = new HashMap<>();

    private final Set<SubscriptionFilter> pruned = new HashSet<>();

    /** Null unless the access rules change, and must let the groups finish their earlier jobs. */
    private @Nullable EarlierJobsAccess access;

    private Catalog catalog;

    /** What the command line allows. */
    record Consent(boolean prune, boolean discard, boolean force) {}

    private Plan(BrokerState state, boolean discards) {
        this.discards = discards;
        this.state = state;
        this.catalog = state.catalog();
    }

    /** Only reads from the broker. */
    static Plan of(DeclarationFile file, Consent consent, AdminClient broker)
            throws ConfigurationException, AdminClient.Failed {
        Plan plan = new Plan(BrokerState.read(broker), consent.discard());
        for (Declaration<StreamDefinition> stream :
                Objects.requireNonNullElse(
                        file.streams(), List.<Declaration<StreamDefinition>>of())) {
            plan.stream(stream);
        }
        GroupPlanner groups =
                new GroupPlanner(
                        plan, broker, Objects.requireNonNullElse(file.groups(), List.of()));
        Pruning pruning = new Pruning(plan, consent);
        groups.createMissing();
        if (file.groups() != null) {
            groups.unlisted().forEach(pruning::group);
        }
        // After that, since a stream becomes a group's own when the other groups have left it.
        groups.changeExisting();
        if (file.streams() != null) {
            pruning.streams();
        }
        List<AclRule> rules =
                file.acl() == null ? null : AclPlanner.plan(plan, file.acl(), consent, broker);
        BrokerCheck.run(plan, broker);
        if (!consent.force()) {
            plan.checkAccess(rules, broker);
        }
        if (!plan.losses.isEmpty() && !consent.discard()) {
            throw new AdminClient.Failed(
                    "nothing was changed: "
                            + ApplyCommand.some(plan.losses)
                            + "; to give them up, add --discard",
                    ExitStatus.FAILED);
        }
        return plan;
    }

    private void checkAccess(@Nullable List<AclRule> rules, AdminClient broker)
            throws ConfigurationException, AdminClient.Failed {
        if (rules == null && moves.isEmpty()) {
            return;
        }
        EarlierJobsAccess planned = new EarlierJobsAccess(broker, rules);
        for (BrokerState.Group group : state.groups()) {
            SubscriptionFilter present = group.definition().group();
            SubscriptionFilter next = moves.getOrDefault(present, present);
            if (!pruned.contains(present) && (rules != null || !next.equals(present))) {
                planned.check(group, next, "nothing was changed: ");
                planned.warning(present, next).ifPresent(warnings::add);
            }
        }
        access = rules == null ? null : planned;
    }

    /** Sends the requests of one of its changes. */
    void make(Change change, AdminClient broker) throws AdminClient.Failed {
        for (AdminRequest request : change.requests()) {
            if (access != null && !moves.isEmpty() && request.path().equals(AclPlanner.PATH)) {
                // Jobs may have arrived between the plan and the change of their group.
                for (BrokerState.Group group : BrokerState.read(broker).groups()) {
                    checkAgain(group, access);
                }
            }
            request.send(broker, discards);
        }
    }

    private void checkAgain(BrokerState.Group group, EarlierJobsAccess planned)
            throws AdminClient.Failed {
        if (moves.containsValue(group.definition().group())) {
            planned.check(group, group.definition().group(), "");
        }
    }

    private void stream(Declaration<StreamDefinition> declared) throws ConfigurationException {
        StreamDefinition wanted = declared.value();
        String subject = "stream " + wanted.name();
        declaredStreams.add(wanted.name());
        StreamDefinition present = catalog.find(wanted.name()).orElse(null);
        if (present == null && state.has(wanted.name())) {
            warn(
                    subject
                            + " ends when its groups have left it; remove it from the file, or a"
                            + " later run creates it again");
            return;
        }
        if (present == null) {
            Map<String, Object> fields = StreamFields.withoutDefaults(wanted);
            tryOut(declared, catalog.with(wanted));
            List<String> details = Change.lines(fields).subList(1, fields.size());
            add(
                    new Change(
                            "create",
                            subject,
                            details,
                            List.of(AdminRequest.post(BrokerState.STREAMS, Map.of(), fields)),
                            declared));
            return;
        }
        Map<String, Object> before = StreamFields.of(present);
        Map<String, @Nullable Object> different =
                Change.differences(before, StreamFields.of(wanted));
        if (wanted.slots().wanted() == 0) {
            different.remove(StreamOption.SLOTS.key());
        } else if (different.containsKey(StreamOption.SLOTS.key())) {
            different.put(StreamOption.SLOTS.key(), wanted.slots().wanted());
        }
        if (different.isEmpty()) {
            return;
        }
        refuseFixed(declared, before, different.keySet());
        tryOut(declared, catalog.merge(wanted));
        readers(wanted.name())
                .filter(BrokerState.Group::changing)
                .forEach(each -> passOn(wanted, each.stream()));
        Map<String, @Nullable Object> request = new LinkedHashMap<>(different);
        if (wanted.gate().isOn()) {
            StreamFields.confirmKey(present, request);
        }
        AdminRequest patch = AdminRequest.patch(path(wanted.name()), Map.of(), request);
        Change change =
                new Change(
                        "change",
                        subject,
                        Change.lines(before, different),
                        List.of(patch),
                        declared);
        add(change);
        if (!wanted.retention().below(present.retention()).equals(Retention.FOREVER)
                && state.messages(wanted.name()) != 0) {
            lowering.add(change);
        }
    }

    /**
     * A changing group's new stream gets the retention and the gate that its old one has by then.
     */
    private void passOn(StreamDefinition old, String name) {
        StreamDefinition next = catalog.find(name).orElseThrow();
        catalog =
                catalog.with(
                        new StreamDefinition(
                                next.id(),
                                name,
                                next.topics(),
                                next.partitions(),
                                next.key(),
                                old.retention(),
                                false,
                                next.groups(),
                                old.gate(),
                                next.slots()));
    }

    private void refuseFixed(
            Declaration<StreamDefinition> declared,
            Map<String, Object> present,
            Set<String> different)
            throws ConfigurationException {
        String name = declared.value().name();
        if (state.isConfigured(name)) {
            throw declared.error(configured("stream " + name, different));
        }
        for (StreamOption<?> option : StreamOption.ALL) {
            if (option.isFixed() && different.contains(option.key())) {
                throw declared.error(
                        "%s: stream %s has %s, which cannot be changed; write that here, and give the new value to its groups instead"
                                .formatted(option.key(), name, present.get(option.key())));
            }
        }
    }

    static String configured(String subject, Set<String> different) {
        return "%s is declared in the broker's configuration file, with another %s; remove it from one of the two files"
                .formatted(subject, String.join(" and ", different));
    }

    static String path(String stream) {
        return BrokerState.STREAMS + "/" + stream;
    }

    /** Goes on with that catalog, if the broker would accept it. */
    void tryOut(Declaration<?> cause, Catalog next) throws ConfigurationException {
        try {
            catalog = next.resolve(catalog, () -> 0);
        } catch (StreamException e) {
            throw cause.error(e.getMessage());
        }
    }

    /** Goes on with a catalog from which something was removed. */
    void reduceTo(Catalog next) {
        catalog = next;
    }

    Catalog catalog() {
        return catalog;
    }

    BrokerState state() {
        return state;
    }

    boolean isDeclared(String stream) {
        return declaredStreams.contains(stream);
    }

    void add(Change change) {
        (change.action().equals("delete") ? deletions : changes).add(change);
    }

    void warn(String text) {
        warnings.add(text);
    }

    void move(SubscriptionFilter present, SubscriptionFilter next) {
        if (!next.equals(present)) {
            moves.put(present, next);
        }
    }

    void prune(SubscriptionFilter group) {
        pruned.add(group);
    }

    /** The groups that stay, and read this stream now, even if they are leaving it. */
    Stream<BrokerState.Group> readers(String stream) {
        return state.groups().stream()
                .filter(each -> each.reads().equals(stream))
                .filter(each -> !pruned.contains(each.definition().group()));
    }

    /** Notes a loss that needs consent. */
    void lose(String text) {
        losses.add(text);
    }

    void givesUp(Change change, String what) {
        String cause =
                change.action().equals("delete")
                        ? "deleting "
                        : lowering.contains(change) ? "the lower limits of " : "changing ";
        lose(cause + change.subject() + " would remove " + what);
        changes.replaceAll(each ->
                each.requests().equals(change.requests())
                        ? each.withDetail("gives up " + what)
                        : each);
    }

    /** The broker has not tried the requests, so any lower limit may remove unfinished jobs. */
    void goOnUnchecked(@Nullable String reason) {
        warnings.add("the broker has not checked these changes: " + reason);
        lowering.forEach(each -> givesUp(each, "messages that cannot be counted now"));
    }

    List<String> warnings() {
        return warnings;
    }

    void keep(String subject) {
        kept.add(subject);
    }

    /** Deletions come last, so that a renamed group misses no message and a failure loses none. */
    List<Change> changes() {
        return Stream.concat(changes.stream(), deletions.stream()).toList();
    }

    /** What {@code --prune} would delete. */
    List<String> kept() {
        return kept;
    }
}
