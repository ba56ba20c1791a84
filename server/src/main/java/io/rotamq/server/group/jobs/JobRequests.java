package io.rotamq.server.group.jobs;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Selections;
import io.rotamq.api.consent.Consent;
import io.rotamq.api.consent.Loss;
import io.rotamq.api.paging.MergedList;
import io.rotamq.core.durablegroup.JobSnapshot;
import io.rotamq.core.job.failure.JobId;
import io.rotamq.core.job.request.JobFilter;
import io.rotamq.core.job.request.JobRequest.Action;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.log.StreamIds;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.node.clock.SteadyClock;
import io.rotamq.server.stream.LaterJobs;
import io.rotamq.server.stream.StreamService;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Answers the HTTP requests about a durable group's jobs. */
public record JobRequests(Streams streams, StreamService service) {
    private static final int DEFAULT_PAGE = 100;
    private static final int MAX_PAGE = 1_000;

    public Map<String, ?> list(ApiRequest request, SubscriptionFilter group)
            throws StreamException, ApiException {
        String state = request.choice("state", "all", "waiting", "running", "failing");
        JobFilter filter =
                new JobFilter(
                        state.equals("all")
                                ? null
                                : JobSnapshot.State.valueOf(state.toUpperCase(Locale.ROOT)),
                        request.query("key").filter(text -> !text.isEmpty()).orElse(null),
                        List.of());
        GroupJobs jobs = loadedJobs(group);
        MergedList.Page<JobSnapshot> page =
                jobs.list(
                        filter,
                        request.query("cursor").filter(text -> !text.isEmpty()).orElse(null),
                        request.number("limit", DEFAULT_PAGE, 1, MAX_PAGE));
        Map<String, @Nullable Object> view = new LinkedHashMap<>();
        view.put("items", page.items().stream().map(JobViews::of).toList());
        view.put("next-cursor", page.next());
        view.put(
                "counts",
                JobViews.counts(status(jobs), LaterJobs.read(streams, service, group).count()));
        view.put(
                "unavailable-partitions",
                page.failed().stream().map(jobs.partitions(filter.key())::get).toList());
        return view;
    }

    public Map<String, ?> show(ApiRequest request, SubscriptionFilter group)
            throws StreamException, ApiException {
        String id = request.required("id");
        GroupJobs jobs = loadedJobs(group);
        JobSnapshot later = laterJob(jobs, jobs.parse("id", id));
        return JobViews.of(
                later != null
                        ? new JobOutcome(later, null)
                        : JobOutcome.of(jobs, service.deadLetters(), id));
    }

    /** A job that waits for the end of its group's change; null if the id names none. */
    private @Nullable JobSnapshot laterJob(GroupJobs jobs, JobId id) throws StreamException {
        for (StreamDefinition stream : streams.catalog().laterStreams(jobs.definition())) {
            if (StreamIds.belongsTo(id.stream(), stream.id())
                    && id.partition() < stream.partitions()) {
                Position from = new Position.Offset(id.offset());
                return service.read(stream.name(), id.partition(), from, 1).stream()
                        .filter(record -> record.offset() == id.offset())
                        .map(record -> JobSnapshot.waiting(id, record))
                        .findFirst()
                        .orElse(null);
            }
        }
        return null;
    }

    public Map<String, ?> retry(ApiRequest request, SubscriptionFilter group)
            throws StreamException, ApiException, IOException {
        return decide(Action.RETRY, request, group, SteadyClock.SYSTEM.wallMillis());
    }

    /** Of all jobs, it takes those that were failing when they were counted. */
    public Map<String, ?> skip(ApiRequest request, SubscriptionFilter group, Consent consent)
            throws StreamException, ApiException, IOException {
        return decide(Action.SKIP, request, group, consent.asOf() - 1);
    }

    /** Counts what {@link #skip} would take. A request that continues another has been counted. */
    public List<Loss> toSkip(ApiRequest request, SubscriptionFilter group, Consent consent)
            throws StreamException, ApiException, IOException {
        JsonNode body = Selections.body(request);
        List<String> ids = Selections.ids(body, "jobs", "key", "cursor");
        if (Selections.text(body, "cursor") != null) {
            return List.of();
        }
        long count =
                ids != null
                        ? ids.size()
                        : new JobDecision(loadedJobs(group), Action.SKIP)
                                .count(Selections.text(body, "key"), consent.asOf() - 1);
        return List.of(Loss.ofJobs(group, count, true, "failing job"));
    }

    public long failing(SubscriptionFilter group) throws StreamException {
        return status(GroupJobs.of(streams, group)).failing().count();
    }

    /** Reading the status waits for the group's cursors, without which no job can be found. */
    private GroupJobs loadedJobs(SubscriptionFilter group) throws StreamException {
        GroupJobs jobs = GroupJobs.of(streams, group);
        status(jobs);
        return jobs;
    }

    private GroupStatus status(GroupJobs jobs) throws StreamException {
        return service.status(jobs.stream().name(), jobs.definition().group());
    }

    private Map<String, ?> decide(
            Action action, ApiRequest request, SubscriptionFilter group, long failingBy)
            throws StreamException, ApiException, IOException {
        String verb = action == Action.SKIP ? "skipped" : "retried";
        JsonNode body = Selections.body(request);
        List<String> ids = Selections.ids(body, "jobs", "key", "cursor");
        GroupJobs jobs = loadedJobs(group);
        JobDecision decision = new JobDecision(jobs, action);
        JobDecision.Outcome outcome;
        try {
            outcome =
                    ids == null
                            ? decision.all(
                                    Selections.text(body, "key"),
                                    failingBy,
                                    Selections.text(body, "cursor"))
                            : decision.named(ids);
        } catch (StreamException e) {
            throw decision.interrupted(e, verb);
        }
        if (ids != null && outcome.count() == 0) {
            throw refusal(outcome.leftOut().getFirst(), verb, group);
        }
        Map<String, @Nullable Object> view = new LinkedHashMap<>();
        view.put(verb, outcome.count());
        view.put("left-out", ids == null ? List.of() : outcome.leftOut());
        view.put("running", outcome.running());
        view.put("next-cursor", outcome.next());
        return view;
    }

    private static ApiException refusal(
            JobDecision.LeftOut job, String verb, SubscriptionFilter group) {
        return switch (job.reason()) {
            case "unknown" ->
                    ApiException.notFound("%s has never had a job %s".formatted(group, job.id()));
            case "running" ->
                    ApiException.conflict(
                            "job %s is running, so it was not %s; try again when its attempt has failed"
                                    .formatted(job.id(), verb));
            default ->
                    ApiException.conflict(
                            "job %s is %s; only a failing job can be %s"
                                    .formatted(job.id(), job.reason(), verb));
        };
    }
}
