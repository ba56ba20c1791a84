package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.groups.GroupsModel.Definition;
import io.rotamq.groups.GroupsModel.Group;
import io.rotamq.groups.GroupsModel.Stream;
import io.rotamq.server.cli.Cli;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Applies random files to a broker, and tells the model what each of them should do. */
record RandomFiles(
        Random random,
        GroupsModel model,
        ModelledBroker broker,
        RandomOperator operator,
        Path file,
        List<String> log) {
    private static final String NOTHING = "Nothing to change.";

    /** Changes some groups, and may add one and prune one. */
    void applyAny() {
        Map<Group, Definition> listed = new LinkedHashMap<>();
        List<Group> pruned = new ArrayList<>();
        for (Group group : model.groups.values()) {
            if (pruned.isEmpty() && random.nextInt(10) == 0) {
                pruned.add(group);
            } else {
                listed.put(
                        group, random.nextBoolean() ? operator.anyChange(group) : group.latest());
            }
        }
        StringBuilder yaml = new StringBuilder();
        listed.forEach((group, definition) -> yaml.append(entry(group, definition)));
        Group added = operator.anyNewGroup().filter(_ -> random.nextBoolean()).orElse(null);
        if (added != null) {
            Stream stream = model.addStream(operator.anyDefinition(), false);
            stream.name = operator.freeStreamName(added.name);
            yaml.append(entry(added, stream.definition))
                    .append("    stream: " + stream.name + "\n");
        }
        write(yaml.isEmpty() ? "groups: []\n" : "groups:\n" + yaml);
        if (pruned.stream().anyMatch(each -> each.backlog() > 0)) {
            assertRefused(" --prune");
        }
        pruned.forEach(operator::discardLetters);
        apply(pruned.isEmpty() ? "" : " --prune --discard");

        if (added != null) {
            model.create(
                    added, model.streams.getLast(), model.streams.getLast().definition.filter());
        }
        pruned.forEach(model::delete);
        listed.forEach(model::change);
    }

    private static String entry(Group group, Definition definition) {
        return "  - name: %s\n    filter: %s\n    key: %s\n    partitions: %d\n%s"
                .formatted(
                        group.name,
                        definition.filter(),
                        definition.key(),
                        definition.partitions(),
                        group.hasLetterTopic
                                ? "    dead-letter-topic: dead/" + group.name + "\n"
                                : "");
    }

    /** An exported file changes nothing, until a key in it is edited. */
    void exportAndEdit(Group group) {
        String exported = broker.run("export");
        write(exported);
        assertThat(broker.run("apply " + file + " --prune")).contains(NOTHING);

        Definition now = group.latest();
        Definition next = new Definition(now.filter(), operator.anyOtherKey(now), now.partitions());
        Matcher entry =
                Pattern.compile("(?m)^  - name: " + group.name + "\n(    .*\n)*").matcher(exported);
        assertThat(entry.find(exported.indexOf("groups:"))).isTrue();
        String edited =
                entry.group().replaceAll("    (key|partitions): .*\n", "")
                        + "    key: %s\n    partitions: %d\n"
                                .formatted(next.key(), next.partitions());
        Stream stream = group.parts.getLast().stream;
        if (exported.matches("(?s).*\nstreams:.*\n  - name: " + stream.name + "\n.*")) {
            // A file cannot both keep a stream and end it, or have a group both read and leave one.
            if (!stream.stays
                    && model.readers(stream).stream()
                            .allMatch(each -> each.equals(group) || each.isChanging())) {
                return;
            }
            edited = edited.replaceFirst("    stream: .*\n", "");
        }
        write(exported.substring(0, entry.start()) + edited + exported.substring(entry.end()));
        apply("");
        model.change(group, next);
    }

    /** A limit that would remove unfinished jobs is refused. */
    void lowerLimit(Group group) {
        Stream stream = group.present().stream;
        Definition definition = stream.definition;
        if (model.isOpen(stream) && group.present().unfinished.size() > definition.partitions()) {
            write(
                    "streams:\n  - {name: %s, topics: [%s], key: '%s', partitions: %d, retention: {max-messages: %<d}}\n"
                            .formatted(
                                    stream.name,
                                    definition.filter(),
                                    definition.key(),
                                    definition.partitions()));
            assertRefused("");
        }
    }

    private void assertRefused(String flags) {
        for (String mode : List.of(" --dry-run", "")) {
            Cli refused = broker.attempt("apply " + file + flags + mode);
            assertThat(refused.status()).as(refused.out()).isNotZero();
            assertThat(refused.err()).contains("unfinished job", "--discard");
        }
    }

    /** A dry run plans the same changes and makes none, and a second run finds nothing to do. */
    private void apply(String flags) {
        List<String> planned = subjects(broker.run("apply " + file + flags + " --dry-run"));
        assertThat(subjects(broker.run("apply " + file + flags))).isEqualTo(planned);
        assertThat(broker.run("apply " + file + flags)).contains(NOTHING);
    }

    private static List<String> subjects(String output) {
        return output.lines().filter(each -> each.matches("(create|change|delete) .*")).toList();
    }

    private void write(String yaml) {
        log.add(yaml.indent(8).stripTrailing());
        try {
            Files.writeString(file, yaml);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
