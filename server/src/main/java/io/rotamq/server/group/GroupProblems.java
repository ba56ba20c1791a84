package io.rotamq.server.group;

import io.rotamq.api.Refusals;
import io.rotamq.config.lint.DeadLetterProblems;
import io.rotamq.config.lint.Problem;
import io.rotamq.config.sharing.SharingRule;
import io.rotamq.config.sharing.SharingRules;
import io.rotamq.core.durablegroup.conversion.ImportProgress;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings.Settle;
import io.rotamq.core.stream.PausedWorkers;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.JobStatus;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.formats.text.Durations;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.server.group.conversion.DuplicateShareNames;
import io.rotamq.server.stream.KeyProblems;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What needs attention in a group, each with its fix. */
final class GroupProblems {
    private static final long LAGGING_MILLIS = 60_000;
    private static final long FAILING_MILLIS = 60_000;
    private static final double DISK_NEARLY_FULL = 0.8;
    private static final int MAX_UNMATCHED_RULES = 20;

    private final GroupState group;
    private final GroupFigures load;
    private final String argument;
    private final List<Problem> found = new ArrayList<>();
    private boolean hasPausedWorkers;

    GroupProblems(GroupState group) {
        this.group = group;
        this.load = group.load();
        this.argument = group.name().argument();
    }

    List<Problem> list() {
        return found;
    }

    GroupProblems changing(int connected) {
        ChangeProgress change = group.change();
        if (change != null) {
            found.add(change.problem(group, connected));
        }
        return this;
    }

    GroupProblems namesakes(GroupDirectory groups) {
        StreamDefinition stream = group.stream();
        if (stream != null
                && groups.streams().isInFile(stream.name(), group.name().subscription())) {
            found.addAll(
                    DuplicateShareNames.leftBehind(
                            group.name().subscription(),
                            stream,
                            other -> groups.streams().isInFile(stream.name(), other)));
        }
        return this;
    }

    GroupProblems failing() {
        GroupStatus.Failing failing = group.failing();
        if (isFailing()) {
            add(
                    "failing_jobs",
                    (failing.count() == 1
                                    ? "1 job has been failing for "
                                    : failing.count() + " jobs are failing, the oldest for ")
                            + Durations.rough(failing.oldestAge())
                            + (failing.lastError().isEmpty()
                                    ? ""
                                    : ". The last error: " + failing.lastError()),
                    "Once the cause is fixed, the jobs go on by themselves. List, retry or skip"
                            + " them with rotamq groups jobs "
                            + argument
                            + " --state failing");
        }
        return this;
    }

    GroupProblems unmatchedKeys() {
        Optional.ofNullable(group.status()).flatMap(KeyProblems::unowned).ifPresent(found::add);
        return this;
    }

    private boolean isFailing() {
        return group.failing().count() > 0 && group.failing().oldestAge() >= FAILING_MILLIS;
    }

    /** To be called before {@link #progress}, which then does not say that there is no worker. */
    GroupProblems pausedWorkers(List<PausedWorkers.Report> pausedWorkers) {
        hasPausedWorkers = !pausedWorkers.isEmpty();
        if (hasPausedWorkers) {
            add(
                    "workers_paused",
                    "%s: %s"
                            .formatted(
                                    count(
                                            pausedWorkers.size(),
                                            "worker is paused",
                                            "workers are paused"),
                                    pausedWorkers.getFirst().cause()),
                    "Fix that cause; the workers then go on by themselves");
        }
        return this;
    }

    GroupProblems progress(int connected) {
        String waiting = count(load.backlog(), "message waits", "messages wait");
        if (group.paused()) {
            add(
                    "paused",
                    "The group is paused; " + waiting,
                    "Run rotamq groups resume " + argument);
        } else if (connected == 0 && load.backlog() > 0 && !hasPausedWorkers) {
            add(
                    "no_workers",
                    "No worker is connected, and " + waiting,
                    "Start a worker that subscribes to "
                            + group.name()
                            + "; if one runs, see rotamq clients refusals");
        }
        GroupFigures.Delays delays = load.delays();
        if (load.isStuck(delays.silence())) {
            add(
                    "stuck_job",
                    "Worker %s has had a job for %s without a sign of progress"
                            .formatted(
                                    Objects.requireNonNullElse(delays.silentMember(), "?"),
                                    Durations.rough(delays.silence())),
                    "If it hangs, disconnect it with rotamq clients disconnect"
                            + (group.retry().ackTimeout() > 0
                                    ? ""
                                    : ", and set ack-timeout so that such jobs return by"
                                            + " themselves"));
        } else if (!group.paused()
                && connected > 0
                && load.backlog() > 0
                && delays.oldestWaiting() >= LAGGING_MILLIS
                && !(isFailing() && group.usefulWorkers() <= connected)) {
            add(
                    "lagging",
                    "The oldest job that has not started is %s old, and %s"
                            .formatted(Durations.rough(delays.oldestWaiting()), waiting),
                    adviceOnScale(connected));
        }
        return this;
    }

    private String adviceOnScale(int connected) {
        if (group.usefulWorkers() > connected) {
            return "Add workers: %s could be busy".formatted(group.usefulWorkers());
        }
        return group.isPaced()
                ? "More workers would not help, because max-rate or max-running sets the pace"
                : "More workers would not help; look for a slow key, retries or key filters that"
                        + " match nothing";
    }

    GroupProblems moving(ImportProgress progress) {
        if (!progress.isDone()) {
            add(
                    "moving_backlog",
                    describe(progress),
                    "It ends by itself; if it does not, look for a stuck or offline worker, or a"
                            + " node that is down");
        }
        return this;
    }

    static String describe(ImportProgress progress) {
        return "Moving the backlog into the stream: "
                + count(progress.remaining(), "message is left", "messages are left")
                + (progress.jobs() > 0 ? "; waiting for running jobs, retries or a node" : "");
    }

    /** Of the node whose part of the backlog is nearest to its quota. */
    GroupProblems disk(double used) {
        if (used >= DISK_NEARLY_FULL) {
            add(
                    "disk_quota",
                    "The backlog uses %d%% of its disk quota; at the quota, the overflow policy applies"
                            .formatted(Math.round(used * 100)),
                    "Add workers, or raise storage.queues.max-bytes");
        }
        return this;
    }

    GroupProblems partitions(int unavailable) {
        if (unavailable > 0) {
            add(
                    "partitions_unavailable",
                    count(unavailable, "partition has", "partitions have")
                            + " no leader, or did not reply; the figures do not cover them",
                    "Check the nodes with rotamq cluster status");
        }
        return this;
    }

    GroupProblems ofStream(List<Problem> problems) {
        found.addAll(problems);
        return this;
    }

    /** Only a stream with limits removes letters; the default store refuses new ones instead. */
    GroupProblems deadLettersNearLimit(boolean near, GroupDirectory groups) {
        if (near && !hasLimitedDeadLetters(groups)) {
            add(
                    "dead_letters_full",
                    "The store of dead letters is full or nearly so. While it is full, a job that"
                            + " is given up stays in its group, and holds up its key",
                    "Redrive or discard the oldest with rotamq groups dead-letters " + argument);
        } else if (near) {
            add(
                    "dead_letters_expiring",
                    "The oldest dead letters are near their stream's limit of age or size, and will"
                            + " be removed",
                    "Redrive or discard them with rotamq groups dead-letters "
                            + argument
                            + ", or raise the limit with rotamq streams update");
        }
        return this;
    }

    private boolean hasLimitedDeadLetters(GroupDirectory groups) {
        return Optional.ofNullable(
                        groups.streams().deadLetters().streamOf(group.name().subscription()))
                .flatMap(groups.streams().streams().catalog()::find)
                .filter(stream ->
                        stream.retention().maxAge() > 0 || stream.retention().limitsSize())
                .isPresent();
    }

    /**
     * @param waiting the dead letters that await a decision
     * @param rejected the deliveries that workers rejected
     */
    GroupProblems deadLetters(long waiting, long rejected, GroupDirectory groups) {
        if (waiting > 0) {
            add(
                    "dead_letters",
                    count(waiting, "dead letter awaits", "dead letters await") + " a decision",
                    "List, redrive or discard them with rotamq groups dead-letters " + argument);
        }
        if (!settlesExplicitly()) {
            DeadLetterProblems.unused(group.inForce()).ifPresent(found::add);
        }
        unread(group.name(), group.retry().deadLetterTopic(), groups).ifPresent(found::add);
        if (rejected > 0 && mayRejectByPuback()) {
            DeadLetterProblems.discardsRejections(group.inForce()).ifPresent(found::add);
        }
        return this;
    }

    /** An explicit {@code dead} counts as a rejection too, but does not follow on-reject. */
    private boolean mayRejectByPuback() {
        GroupStatus status = group.status();
        return status == null
                || (!DeadLetterProblems.settlesOnlyExplicitly(status)
                        && status.count(GroupCounter.DISCARDED) > 0);
    }

    private boolean settlesExplicitly() {
        GroupStatus status = group.status();
        return status != null
                && (status.definition().get(GroupOption.SETTLE) == Settle.EXPLICIT
                        || status.jobs().workerJobs().stream()
                                .anyMatch(JobStatus.WorkerJobs::explicit));
    }

    /** Neither a stream nor a subscription other than the group's own takes its dead letters. */
    static Optional<Problem> unread(
            GroupName name, @Nullable TopicName topic, GroupDirectory groups) {
        if (topic == null
                || groups.streams().deadLetters().keepsByDefault()
                || !groups.node()
                        .streams()
                        .host()
                        .routes()
                        .match(topic)
                        .without(name.toString())
                        .isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new Problem(
                        DeadLetterProblems.UNREACHABLE,
                        "Dead letters are dropped, because nothing stores or subscribes to "
                                + topic,
                        "Set storage.enabled to true, or subscribe to the topic"));
    }

    /** The rules that match no group, while one with nearly their name exists. */
    static List<Problem> mistypedRules(GroupDirectory directory, Set<GroupName> groups) {
        SharingRules rules = directory.sharing().rules();
        Map<String, List<GroupName>> byShare =
                groups.stream().collect(Collectors.groupingBy(GroupName::share));
        // A change of the filter copies a runtime rule, which stays for an undo.
        Stream<SharingRule> runtime =
                rules.runtime().stream()
                        .filter(rule ->
                                directory.durable(
                                                new GroupName(
                                                        rule.share().pattern(),
                                                        rule.filter().pattern()))
                                        == null);
        return Stream.concat(runtime, rules.file().stream())
                .filter(rule -> !rule.share().pattern().contains("*"))
                .filter(rule ->
                        byShare.getOrDefault(rule.share().pattern(), List.of()).stream()
                                .noneMatch(name -> rule.filter().matches(name.filter())))
                .limit(MAX_UNMATCHED_RULES)
                .flatMap(rule -> {
                    String suggestion = GroupDirectory.suggestion(rule.share().pattern(), groups);
                    return suggestion.isEmpty()
                            ? Stream.empty()
                            : Stream.of(unmatched(rule, suggestion));
                })
                .toList();
    }

    static Problem unmatched(SharingRule rule, String suggestion) {
        return new Problem(
                "unmatched_rule",
                "The rule for %s and %s matches no group now%s"
                        .formatted(
                                Refusals.named("share", rule.share().pattern()),
                                Refusals.named("filter", rule.filter().pattern()),
                                suggestion),
                "If the name is wrong, remove the rule with rotamq groups reset, or from the file");
    }

    private void add(String kind, String text, String fix) {
        found.add(new Problem(kind, text, fix));
    }

    private static String count(long n, String one, String many) {
        return n + " " + (n == 1 ? one : many);
    }
}
