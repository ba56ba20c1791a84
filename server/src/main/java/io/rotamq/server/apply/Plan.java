package io.rotamq.server.apply;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.config.declaration.Declaration;
import io.rotamq.config.declaration.DeclarationFile;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.settings.StreamOption;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import java.util.ArrayList;
import java.util.HashSet;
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
    private final Set<String> declaredStreams = new HashSet<>();
    private final List<Change> changes = new ArrayList<>();
    private final List<Change> deletions = new ArrayList<>();
    private final List<String> kept = new ArrayList<>();
    private final List<String> losses = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** The changes that lower a limit of a stream which is not empty. */
    private final List<Change> lowering = new ArrayList<>();

    private Catalog catalog;

    /** What the command line allows. */
    record Consent(boolean prune, boolean discard, boolean force) {}

    private Plan(BrokerState state) {
        this.state = state;
        this.catalog = state.catalog();
    }

    /** Only reads from the broker. */
    static Plan of(DeclarationFile file, Consent consent, AdminClient broker)
            throws ConfigurationException, AdminClient.Failed {
        Plan plan = new Plan(BrokerState.read(broker));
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
        if (file.streams() != null) {
            plan.catalog.streams().forEach(pruning::stream);
        }
        // Last, since a stream becomes a group's own when the other groups have left it.
        groups.changeExisting();
        if (file.acl() != null) {
            AclPlanner.plan(plan, file.acl(), consent, broker);
        }
        BrokerCheck.run(plan, broker);
        if (!plan.losses.isEmpty() && !consent.discard()) {
            throw new AdminClient.Failed(
                    "nothing was changed: "
                            + ApplyCommand.some(plan.losses)
                            + "; to give them up, add --discard",
                    ExitStatus.FAILED);
        }
        return plan;
    }

    private void stream(Declaration<StreamDefinition> declared) throws ConfigurationException {
        StreamDefinition wanted = declared.value();
        String subject = "stream " + wanted.name();
        declaredStreams.add(wanted.name());
        StreamDefinition present = catalog.find(wanted.name()).orElse(null);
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
        AdminRequest patch = AdminRequest.patch(path(wanted.name()), Map.of(), different);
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

    /** Notes a loss that needs consent. */
    void lose(String text) {
        losses.add(text);
    }

    void removesByLimits(Change change, String what) {
        lose("the lower limits of " + change.subject() + " would remove " + what);
        changes.replaceAll(
                each ->
                        each.requests().equals(change.requests())
                                ? each.withDetail("gives up " + what)
                                : each);
    }

    /** The broker has not tried the requests, so any lower limit may remove unfinished jobs. */
    void goOnUnchecked(@Nullable String reason) {
        warnings.add("the broker has not checked these changes: " + reason);
        lowering.forEach(each -> removesByLimits(each, "messages that cannot be counted now"));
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
