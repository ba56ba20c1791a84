package io.rotamq.groups;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What the manual promises about durable groups, their streams and their dead letters. It knows a
 * stream by its identity, and learns the names from the broker.
 */
final class GroupsModel {
    final Map<String, Group> groups = new TreeMap<>();

    /** Those for jobs; the streams of dead letters are not modelled. */
    final List<Stream> streams = new ArrayList<>();

    /** A filter ends in {@code /#}, and has no other wildcard. A key is a topic level. */
    record Definition(String filter, String key, int partitions) {
        boolean covers(String topics) {
            return topics.startsWith(filter.replace("#", ""));
        }

        String keyOf(Job job) {
            return job.topic()
                    .split("/", -1)[Integer.parseInt(key.replace("topic-level:", "")) - 1];
        }

        Definition withFilter(String other) {
            return new Definition(other, key, partitions);
        }
    }

    /** The last level of its topic is its number. */
    record Job(String topic) {
        @Override
        public String toString() {
            return topic;
        }
    }

    static final class Stream {
        final Definition definition;

        /** Whether it keeps finished jobs, and so outlasts its groups. */
        final boolean stays;

        String name = "";

        /** Whether it was left by a further change before its group read it. */
        boolean closed;

        /** Whether it has a job that was redriven for one group alone. */
        boolean hasRedriven;

        Stream(Definition definition, boolean stays) {
            this.definition = definition;
            this.stays = stays;
        }
    }

    /** The part of a group's jobs that is in one stream. */
    static final class Part {
        final Stream stream;
        final Definition definition;
        final List<Job> unfinished = new ArrayList<>();

        /** Since the broker started. A kill may bring them back. */
        final List<Job> finished = new ArrayList<>();

        boolean hadJobs;

        Part(Stream stream, String filter) {
            this.stream = stream;
            this.definition = stream.definition.withFilter(filter);
        }

        void add(Job job) {
            unfinished.add(job);
            hadJobs = true;
        }

        /** Otherwise the broker's counts may include messages that are not the group's jobs. */
        boolean isCountedExactly() {
            return definition.equals(stream.definition) && !stream.hasRedriven;
        }
    }

    static final class Group {
        final String name;
        final boolean hasLetterTopic;

        /** The one that it works on, and then one for each change that waits. */
        final List<Part> parts = new ArrayList<>();

        final List<Part> left = new ArrayList<>();
        final Set<String> filters = new HashSet<>();
        final List<Job> letters = new ArrayList<>();
        long dropped;

        Group(String name, boolean hasLetterTopic) {
            this.name = name;
            this.hasLetterTopic = hasLetterTopic;
        }

        Part present() {
            return parts.getFirst();
        }

        Definition latest() {
            return parts.getLast().definition;
        }

        boolean isChanging() {
            return parts.size() > 1;
        }

        long backlog() {
            return parts.stream().mapToLong(each -> each.unfinished.size()).sum();
        }

        List<Part> allParts() {
            List<Part> all = new ArrayList<>(left);
            all.addAll(parts);
            return all;
        }

        boolean knows(Stream stream) {
            return allParts().stream().anyMatch(each -> each.stream.equals(stream));
        }
    }

    Stream addStream(Definition definition, boolean stays) {
        streams.add(new Stream(definition, stays));
        return streams.getLast();
    }

    void create(Group group, Stream stream, String filter) {
        group.parts.add(new Part(stream, filter));
        group.filters.add(filter);
        groups.put(group.name, group);
    }

    void publish(Job job) {
        for (Group group : groups.values()) {
            if (group.latest().covers(job.topic())) {
                group.parts.getLast().add(job);
            }
        }
    }

    void change(Group group, Definition next) {
        if (!next.equals(group.latest())) {
            group.parts.getLast().stream.closed |= group.isChanging();
            Stream stream = addStream(next, group.present().stream.stays);
            group.parts.add(new Part(stream, next.filter()));
            group.filters.add(next.filter());
        }
    }

    void redrive(Group group, Job letter) {
        group.letters.remove(letter);
        Stream stream = group.parts.getLast().stream;
        stream.hasRedriven |= readers(stream).size() > 1;
        group.parts.getLast().add(letter);
    }

    void delete(Group group) {
        groups.remove(group.name);
        group.parts.stream().skip(1).forEach(each -> streams.remove(each.stream));
    }

    /** Ends the changes that wait for no job, and deletes the streams that go with their groups. */
    void settle() {
        for (Group group : groups.values()) {
            for (Part part : List.copyOf(group.parts.subList(0, group.parts.size() - 1))) {
                boolean reached = part.equals(group.present());
                if (reached ? part.unfinished.isEmpty() : !part.hadJobs) {
                    group.parts.remove(part);
                    group.left.add(part);
                }
            }
        }
        streams.removeIf(each ->
                (each.closed || !each.stays) && readers(each).isEmpty() && !isAwaited(each));
    }

    private boolean isAwaited(Stream stream) {
        return groups.values().stream()
                .flatMap(group -> group.parts.stream().skip(1))
                .anyMatch(part -> part.stream.equals(stream));
    }

    List<Group> readers(Stream stream) {
        return groups.values().stream()
                .filter(each -> each.present().stream.equals(stream))
                .toList();
    }

    /** Whether it stores new messages for any group that would join it. */
    boolean isOpen(Stream stream) {
        return !stream.closed
                && !isAwaited(stream)
                && (stream.stays || !readers(stream).stream().allMatch(Group::isChanging));
    }

    /** Returns how many unfinished jobs each group has lost, if any. */
    Map<String, Long> purge(Stream named, String key) {
        Predicate<Job> hasKey = job -> named.definition.keyOf(job).equals(key);
        List<Group> related = groups.values().stream().filter(each -> each.knows(named)).toList();
        Map<String, Long> lost = new TreeMap<>();
        for (Group group : related) {
            group.letters.removeIf(hasKey);
            long before = group.backlog();
            for (Part part : group.allParts()) {
                if (part.stream.equals(named) || servesOnly(part.stream, related)) {
                    part.unfinished.removeIf(hasKey);
                    part.finished.removeIf(hasKey);
                }
            }
            if (group.backlog() < before) {
                lost.put(group.name, before - group.backlog());
                group.dropped += before - group.backlog();
            }
        }
        return lost;
    }

    private boolean servesOnly(Stream stream, List<Group> related) {
        boolean isOfTheirTopics =
                related.stream()
                        .flatMap(each -> each.filters.stream())
                        .anyMatch(each ->
                                stream.definition
                                        .withFilter(each)
                                        .covers(stream.definition.filter()));
        return groups.values().stream()
                        .filter(each -> each.knows(stream))
                        .allMatch(related::contains)
                && (isOfTheirTopics || !isOpen(stream));
    }
}
