package io.rotamq.server.group.jobs;

import io.rotamq.api.BlockingCall;
import io.rotamq.api.paging.MergedList;
import io.rotamq.core.durablegroup.JobSnapshot;
import io.rotamq.core.durablegroup.PartitionJobs;
import io.rotamq.core.job.failure.JobId;
import io.rotamq.core.job.request.JobFilter;
import io.rotamq.core.job.request.JobReply;
import io.rotamq.core.job.request.JobRequest;
import io.rotamq.core.job.request.JobRequest.Action;
import io.rotamq.core.stream.Stream;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.log.StreamIds;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.formats.text.Tokens;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Asks the leaders of a durable group's partitions about its jobs. Blocks. */
record GroupJobs(Streams streams, StreamDefinition stream, GroupDefinition definition) {
    /** A job's place, as the origin of a dead letter shows it. */
    private static final Pattern ORIGIN = Pattern.compile("([^/]+)/([0-9]{1,9})/([0-9]{1,18})");

    /**
     * The result of a search.
     *
     * @param complete false if the time ran out first
     */
    record Search(List<JobSnapshot> found, boolean complete) {}

    /** Also by its name with a former or the coming filter. */
    static GroupJobs of(Streams streams, SubscriptionFilter name) throws StreamException {
        Catalog catalog = streams.catalog();
        SubscriptionFilter group =
                catalog.serving(name).isPresent()
                        ? name
                        : catalog.reserving(name).map(GroupDefinition::group).orElse(name);
        StreamDefinition stream =
                catalog.serving(group)
                        .orElseThrow(() ->
                                StreamException.conflict(
                                        group
                                                + " has been deleted, or is a plain group, whose"
                                                + " jobs have no ids and cannot be listed; see"
                                                + " rotamq groups show, or make it durable with"
                                                + " rotamq groups make-durable"));
        return new GroupJobs(streams, stream, stream.group(group).orElseThrow());
    }

    /** Whether the group has left this stream since, or has been deleted. */
    boolean hasMoved() {
        return streams.catalog()
                .find(stream.name())
                .flatMap(each -> each.group(definition.id()))
                .isEmpty();
    }

    /** Whether an id names a place in this stream. */
    boolean has(JobId id) {
        return id.stream() == PartitionJobs.ANY_STREAM_ID
                || StreamIds.belongsTo(id.stream(), stream.id());
    }

    /** Whether the stream's log still has a job's place. */
    boolean isRetained(JobSnapshot job) throws StreamException {
        return BlockingCall.<StreamStatus>of(then -> streams.status(stream.name(), then))
                .partitions()
                .stream()
                .anyMatch(each ->
                        each.partition() == job.partition() && each.start() <= job.offset());
    }

    JobId parse(String field, String text) throws StreamException {
        String token = Tokens.unquote(text);
        Matcher origin = ORIGIN.matcher(token);
        if (origin.matches() && origin.group(1).equals(stream.name())) {
            return new JobId(
                    PartitionJobs.ANY_STREAM_ID,
                    Integer.parseInt(origin.group(2)),
                    Long.parseLong(origin.group(3)));
        }
        if (origin.matches()) {
            throw StreamException.invalid(
                    "%s: \"%s\" is not in the group's stream, which is %s"
                            .formatted(field, Tokens.abbreviate(text), stream.name()));
        }
        return JobId.parse(token)
                .orElseThrow(() ->
                        StreamException.invalid(
                                "%s: \"%s\" is not the id of a job, such as %s"
                                        .formatted(
                                                field,
                                                Tokens.abbreviate(text),
                                                new JobId(stream.id(), 0, 17))));
    }

    /** Names where a job is now, which is not where its id points once it has been redriven. */
    static JobId placeOf(JobSnapshot job) {
        return place(job.partition(), job.offset());
    }

    static JobId place(int partition, long offset) {
        return new JobId(PartitionJobs.ANY_STREAM_ID, partition, offset);
    }

    /** The place of the latest redriven copy of a job that the group has read here, or null. */
    @Nullable JobId copyOf(JobId id) throws StreamException {
        JobRequest request =
                new JobRequest(
                        Action.COPY,
                        definition.id(),
                        new JobFilter(null, null, List.of(id)),
                        List.of(),
                        0,
                        1);
        for (int partition : stream.indexes()) {
            long offset =
                    has(id) && partition != id.partition() ? -1 : ask(partition, request).next();
            if (offset >= 0) {
                return place(partition, offset);
            }
        }
        return null;
    }

    /** Those that can have a job of that key. */
    List<Integer> partitions(@Nullable String key) {
        return key == null
                ? stream.indexes()
                : List.of(Stream.partitionOf(key, stream.partitions()));
    }

    /** Oldest first. */
    MergedList.Page<JobSnapshot> list(JobFilter filter, @Nullable String cursor, int limit)
            throws StreamException {
        return new MergedList<>(new Listing(filter, partitions(filter.key())), cursor).page(limit);
    }

    JobReply list(int partition, JobFilter filter, long from, int limit) throws StreamException {
        return ask(
                partition,
                new JobRequest(Action.LIST, definition.id(), filter, List.of(), from, limit));
    }

    /** The job at the place that an id names; null if the group has never had one there. */
    @Nullable JobSnapshot at(JobId id, Action action) throws StreamException {
        return at(id, action, 1);
    }

    /** The same once the job has ended, or after that time at the latest. */
    @Nullable JobSnapshot await(JobId id, Duration longest) throws StreamException {
        return at(id, Action.AWAIT, Math.clamp(longest.toMillis(), 1, JobRequest.MAX_WAIT_MILLIS));
    }

    List<JobSnapshot> cancel(int partition, List<JobId> places) throws StreamException {
        JobFilter filter = new JobFilter(null, null, places.stream().distinct().toList());
        return ask(
                        partition,
                        new JobRequest(Action.CANCEL, definition.id(), filter, List.of(), 0, 0))
                .jobs();
    }

    private @Nullable JobSnapshot at(JobId id, Action action, int limit) throws StreamException {
        if (id.partition() >= stream.partitions()) {
            return null;
        }
        JobFilter filter = new JobFilter(null, null, List.of(id));
        List<JobSnapshot> found =
                ask(
                                id.partition(),
                                new JobRequest(
                                        action, definition.id(), filter, List.of(), 0, limit))
                        .jobs();
        return found.isEmpty() ? null : found.getFirst();
    }

    /** Looks for redriven jobs, which lie somewhere behind their first place in its partition. */
    Search search(int partition, JobFilter filter, Duration patience) throws StreamException {
        long deadline = System.nanoTime() + patience.toNanos();
        List<JobSnapshot> found = new ArrayList<>();
        int wanted = filter.ids().size();
        long from = filter.ids().stream().mapToLong(JobId::offset).min().orElse(-1);
        while (from >= 0 && found.size() < wanted) {
            if (System.nanoTime() - deadline > 0) {
                return new Search(found, false);
            }
            JobReply reply = list(partition, filter, from, wanted - found.size());
            found.addAll(reply.jobs());
            from = reply.next();
        }
        return new Search(found, true);
    }

    /**
     * Looks in every partition for the jobs of streams that the group has left, which are here only
     * if they have been redriven. It reads the backlog once, however many there are.
     */
    List<JobSnapshot> fromEarlierStreams(List<JobId> ids, Duration patience)
            throws StreamException {
        List<JobId> earlier = ids.stream().filter(id -> !has(id)).toList();
        long deadline = System.nanoTime() + patience.toNanos();
        JobFilter filter = new JobFilter(null, null, earlier);
        List<JobSnapshot> found = new ArrayList<>();
        for (int partition : stream.indexes()) {
            for (long from = 0; from >= 0 && found.size() < earlier.size(); ) {
                if (System.nanoTime() - deadline > 0) {
                    throw StreamException.unavailable(
                            "job %s is not from the group's present stream, and the backlog is too long to search it; choose it by its key"
                                    .formatted(earlier.getFirst()));
                }
                JobReply reply = list(partition, filter, from, earlier.size() - found.size());
                found.addAll(reply.jobs());
                from = reply.next();
            }
        }
        return found;
    }

    /** Returns the offsets that were retried or skipped. */
    List<Long> decide(Action action, int partition, List<Long> offsets) throws StreamException {
        return offsets.isEmpty()
                ? List.of()
                : ask(
                                partition,
                                new JobRequest(
                                        action, definition.id(), JobFilter.ALL, offsets, 0, 0))
                        .decided();
    }

    private JobReply ask(int partition, JobRequest request) throws StreamException {
        return BlockingCall.of(then -> streams.jobs(stream.name(), partition, request, then));
    }

    private final class Listing implements MergedList.Source<JobSnapshot> {
        private final JobFilter filter;
        private final List<Integer> partitions;

        Listing(JobFilter filter, List<Integer> partitions) {
            this.filter = filter;
            this.partitions = partitions;
        }

        @Override
        public List<String> partitions() {
            return partitions.stream().map(each -> stream.id() + "-" + each).toList();
        }

        @Override
        public long start() {
            return 0;
        }

        @Override
        public void fetch(
                int index, long from, int limit, Callback<MergedList.Part<JobSnapshot>> then)
                throws StreamException {
            streams.jobs(
                    stream.name(),
                    partitions.get(index),
                    new JobRequest(Action.LIST, definition.id(), filter, List.of(), from, limit),
                    then.after(
                            reply -> then.done(new MergedList.Part<>(reply.jobs(), reply.next()))));
        }

        @Override
        public long from(JobSnapshot job) {
            return job.offset();
        }

        @Override
        public long rank(JobSnapshot job) {
            return record(job).time();
        }

        @Override
        public int bytes(JobSnapshot job) {
            return record(job).size();
        }

        private static StreamRecord record(JobSnapshot unfinished) {
            return Objects.requireNonNull(unfinished.record());
        }
    }
}
