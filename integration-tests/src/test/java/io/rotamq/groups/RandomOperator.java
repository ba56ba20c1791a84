package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.groups.GroupsModel.Definition;
import io.rotamq.groups.GroupsModel.Group;
import io.rotamq.groups.GroupsModel.Job;
import io.rotamq.groups.GroupsModel.Part;
import io.rotamq.groups.GroupsModel.Stream;
import io.rotamq.server.cli.Cli;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/** Gives random commands to a broker, and tells the model what each of them should do. */
final class RandomOperator {
    private static final List<String> NAMES =
            List.of("line", "line-2", "line-2-2", "line-3", "line-dead");
    private static final List<String> FILTERS = List.of("a/#", "a/#", "b/#", "a/1/#");

    /** The same text is a key under the last two. */
    private static final List<String> KEYS =
            List.of("topic-level:1", "topic-level:2", "topic-level:3");

    private final Random random;
    private final GroupsModel model;
    private final ModelledBroker broker;
    private int published;

    RandomOperator(Random random, GroupsModel model, ModelledBroker broker) {
        this.random = random;
        this.model = model;
        this.broker = broker;
    }

    <T> Optional<T> any(Collection<T> choices) {
        return choices.isEmpty()
                ? Optional.empty()
                : Optional.of(List.copyOf(choices).get(random.nextInt(choices.size())));
    }

    private <T> T one(Collection<T> choices) {
        return any(choices).orElseThrow();
    }

    Definition anyDefinition() {
        return new Definition(one(FILTERS), one(KEYS), 1 + random.nextInt(3));
    }

    /** While a change waits, it is often undone. */
    Definition anyChange(Group group) {
        Definition now = group.latest();
        Definition other = anyDefinition();
        return switch (random.nextInt(group.isChanging() ? 6 : 4)) {
            case 0 -> now.withFilter(other.filter());
            case 1 -> new Definition(now.filter(), other.key(), now.partitions());
            case 2 -> new Definition(now.filter(), now.key(), now.partitions() % 3 + 1);
            case 3 -> other;
            default -> group.present().definition;
        };
    }

    String anyOtherKey(Definition definition) {
        return one(KEYS.stream().filter(each -> !each.equals(definition.key())).toList());
    }

    Optional<Group> anyNewGroup() {
        return any(NAMES.stream().filter(each -> !model.groups.containsKey(each)).toList())
                .map(name -> new Group(name, random.nextInt(3) == 0));
    }

    /** One of the groups' names if it can, so that deleted streams get namesakes. */
    String freeStreamName(String wanted) {
        List<String> taken = broker.streamNames();
        String name = wanted;
        while (taken.contains(name)) {
            name += "-2";
        }
        return name;
    }

    private Job anyJob() {
        return new Job(
                "%s/%d/%d/%d"
                        .formatted(
                                one(List.of("a", "a", "b")),
                                1 + random.nextInt(2),
                                1 + random.nextInt(3),
                                ++published));
    }

    void publish() {
        List<Job> jobs = new ArrayList<>();
        for (int left = 2 + random.nextInt(7); left > 0; left--) {
            jobs.add(anyJob());
        }
        broker.publish(jobs);
        jobs.forEach(model::publish);
    }

    /** A group with jobs works on some, or else devices publish. */
    void work() {
        any(model.groups.values().stream().filter(each -> each.backlog() > 0).toList())
                .ifPresentOrElse(this::work, this::publish);
    }

    private void work(Group group) {
        List<Job> jobs = group.present().unfinished;
        int count = random.nextBoolean() ? jobs.size() : 1 + random.nextInt(jobs.size());
        broker.work(
                group,
                count,
                jobs.stream().limit(count).filter(_ -> random.nextInt(3) == 0).toList());
    }

    void createStream() {
        Definition definition = anyDefinition();
        String name = freeStreamName(one(NAMES));
        broker.run(
                "streams create %s --topic %s --key %s --partitions %d"
                        .formatted(
                                name,
                                definition.filter(),
                                definition.key(),
                                definition.partitions()));
        model.addStream(definition, true).name = name;
    }

    void deleteStream() {
        any(model.streams.stream()
                        .filter(each -> model.isOpen(each) && model.readers(each).isEmpty())
                        .toList())
                .ifPresent(stream -> {
                    broker.run("streams delete " + stream.name + " --discard");
                    model.streams.remove(stream);
                });
    }

    /** Half of the groups share a stream, some of them with a narrower filter. */
    void createGroup() {
        Group group = anyNewGroup().orElse(null);
        if (group == null) {
            return;
        }
        Stream stream =
                any(model.streams.stream().filter(model::isOpen).toList())
                        .filter(_ -> random.nextBoolean())
                        .orElse(null);
        if (stream == null) {
            stream = model.addStream(anyDefinition(), false);
            stream.name = freeStreamName(group.name);
        }
        Definition definition = stream.definition;
        boolean narrower =
                definition.filter().equals("a/#")
                        && (stream.stays || !model.readers(stream).isEmpty())
                        && random.nextInt(3) == 0;
        String filter = narrower ? "a/1/#" : definition.filter();
        broker.run(
                "groups create %s %s --stream %s --key %s --partitions %d%s"
                        .formatted(
                                group.name,
                                filter,
                                stream.name,
                                definition.key(),
                                definition.partitions(),
                                group.hasLetterTopic
                                        ? " --dead-letter-topic dead/" + group.name
                                        : ""));
        model.create(group, stream, filter);
    }

    void change(Group group) {
        Definition now = group.latest();
        Definition next = anyChange(group);
        String flags =
                (next.filter().equals(now.filter()) ? "" : " --filter " + next.filter())
                        + (next.key().equals(now.key()) ? "" : " --key " + next.key());
        if (flags.isEmpty() || next.partitions() != now.partitions()) {
            flags += " --partitions " + next.partitions();
        }
        broker.run("groups set " + group.name + flags);
        model.change(group, next);
    }

    void redrive() {
        any(model.groups.values().stream().filter(each -> !each.letters.isEmpty()).toList())
                .ifPresentOrElse(this::redrive, this::work);
    }

    private void redrive(Group group) {
        Job letter =
                any(group.letters.stream()
                                .filter(each -> group.latest().covers(each.topic()))
                                .toList())
                        .orElse(null);
        for (JsonNode each : broker.letters(group)) {
            if (letter != null && each.path("topic").asString().equals(letter.topic())) {
                broker.run(
                        "groups dead-letters %s --redrive %s"
                                .formatted(group.name, each.path("id").asString()));
                model.redrive(group, letter);
            }
        }
    }

    /** By the name of any stream of the group, also of one that has been deleted. */
    void purgeKey(Group group) {
        Stream stream =
                one(
                        group.allParts().stream()
                                .map(each -> each.stream)
                                .filter(this::isKnownByItsName)
                                .toList());
        String key = stream.definition.keyOf(anyJob());
        String command = "streams purge --yes %s --key %s".formatted(stream.name, key);
        Map<String, Long> forecast = jobsByGroup(broker.json(command + " --dry-run"));
        Map<String, Long> purged = jobsByGroup(broker.json(command));
        assertThat(purged)
                .as("the purged jobs")
                .isEqualTo(model.purge(stream, key))
                .isEqualTo(forecast);
    }

    private boolean isKnownByItsName(Stream stream) {
        return model.streams.contains(stream)
                || (!stream.closed
                        && !broker.streamNames().contains(stream.name)
                        && model.groups.values().stream()
                                .flatMap(each -> each.left.stream())
                                .allMatch(each ->
                                        each.stream.equals(stream)
                                                || !each.stream.name.equals(stream.name)));
    }

    private static Map<String, Long> jobsByGroup(JsonNode answer) {
        Map<String, Long> jobs = new TreeMap<>();
        answer.path("unfinished-by-group")
                .forEachEntry((group, count) ->
                        jobs.merge(group.split("/", -1)[1], count.asLong(), Long::sum));
        return jobs;
    }

    /** A changing group keeps its later jobs. */
    void purgeBacklog(Group group) {
        Part part = group.present();
        long jobs = part.unfinished.size();
        long forecast =
                broker.json("groups purge " + group.name + " --dry-run").path("purged").asLong();
        long purged = broker.json("groups purge --yes " + group.name).path("purged").asLong();
        assertThat(purged).as("the purged jobs").isBetween(jobs, forecast);
        assertThat(part.isCountedExactly() ? forecast : jobs).as("the forecast").isEqualTo(jobs);
        part.unfinished.clear();
        group.dropped += purged;
    }

    void deleteGroup(Group group) {
        if (group.backlog() > 0) {
            Cli refused = broker.attempt("groups delete " + group.name);
            assertThat(refused.err()).contains("unfinished job", "--discard");
        }
        discardLetters(group);
        broker.run("groups delete " + group.name + " --discard");
        model.delete(group);
    }

    /** They would pass to the next group of that name and filter. */
    void discardLetters(Group group) {
        if (!group.letters.isEmpty()) {
            broker.run("groups dead-letters " + group.name + " --discard all --yes");
            group.letters.clear();
        }
    }
}
