package io.rotamq.api.deadletter;

import io.rotamq.api.BlockingCall;
import io.rotamq.api.deadletter.DeadLetterService.Letter;
import io.rotamq.api.deadletter.DeadLetterService.Place;
import io.rotamq.api.paging.MergedList;
import io.rotamq.core.job.deadletter.queue.DeadLetterCause;
import io.rotamq.core.job.deadletter.queue.DeadLetterFilter;
import io.rotamq.core.job.deadletter.queue.DeadLetterReply;
import io.rotamq.core.job.deadletter.queue.DeadLetterRequest;
import io.rotamq.core.job.deadletter.queue.DeadLetterRequest.Action;
import io.rotamq.core.job.deadletter.queue.Findings.Decision;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One search of a group's dead letters, over all partitions that may have some. Blocks. */
public final class DeadLetterSearch {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final int MAX_CAUSES = 2_000;

    private final Streams streams;
    private final String group;
    private final List<Place> places;
    private final long deadline = System.nanoTime() + PATIENCE.toNanos();

    /** A job's letter, and what has become of it. */
    public record Found(Letter letter, Decision decision) {}

    /**
     * The letters by their error.
     *
     * @param causes the most frequent first; those that turn up after very many others are left out
     * @param complete false if the time ran out
     */
    record Causes(List<DeadLetterCause> causes, boolean complete) {}

    /**
     * The oldest letters with an error.
     *
     * @param count of all with that error, as far as there was time to look
     */
    record Selected(List<String> ids, long count) {}

    DeadLetterSearch(Streams streams, SubscriptionFilter group, List<Place> places)
            throws StreamException {
        this.streams = streams;
        this.group = group.toString();
        this.places = places;
    }

    MergedList.Page<Letter> list(
            DeadLetterFilter filter, boolean newestFirst, @Nullable String cursor, int limit)
            throws StreamException {
        MergedList.Page<Letter> page =
                new MergedList<>(new Listing(filter, newestFirst), cursor).page(limit);
        if (page.problem() != null) {
            throw page.problem();
        }
        return page;
    }

    Causes causes() throws StreamException {
        Map<String, DeadLetterCause> all = new HashMap<>();
        boolean complete = true;
        for (Place place : places) {
            complete &=
                    scan(
                            place,
                            Action.CAUSES,
                            DeadLetterFilter.NONE,
                            reply -> {
                                reply.findings().causes().stream()
                                        .filter(each ->
                                                all.size() < MAX_CAUSES
                                                        || all.containsKey(each.cause()))
                                        .forEach(each ->
                                                all.merge(
                                                        each.cause(), each, DeadLetterCause::plus));
                                return true;
                            });
        }
        return new Causes(
                all.values().stream()
                        .sorted(
                                Comparator.comparingLong(DeadLetterCause::count)
                                        .reversed()
                                        .thenComparing(DeadLetterCause::cause))
                        .toList(),
                complete);
    }

    Selected select(String cause, int limit) throws StreamException {
        List<String> ids = new ArrayList<>();
        long[] count = {0};
        boolean complete = true;
        for (Place place : places) {
            complete &=
                    scan(
                            place,
                            Action.SELECT,
                            new DeadLetterFilter("", cause, "", ""),
                            reply -> {
                                List<Long> offsets = reply.findings().offsets();
                                offsets.stream()
                                        .limit(limit - ids.size())
                                        .map(place::id)
                                        .forEach(ids::add);
                                count[0] += offsets.size();
                                return true;
                            });
        }
        if (!complete && ids.isEmpty()) {
            throw tooMany();
        }
        // What has not been looked at may have more.
        return new Selected(ids, Math.max(count[0], ids.size() + (complete ? 0 : 1)));
    }

    /** Decided or not; null if the job has none, or retention has removed it. */
    public @Nullable Found latestOf(String job, String origin) throws StreamException {
        List<Found> found = new ArrayList<>();
        for (Place place : places) {
            Predicate<DeadLetterReply> goesOn =
                    reply -> {
                        reply.listed()
                                .forEach(record ->
                                        found.add(
                                                new Found(
                                                        place.letter(record),
                                                        reply.findings().decision())));
                        return reply.listed().isEmpty();
                    };
            if (!scan(place, Action.FIND, new DeadLetterFilter("", "", job, origin), goesOn)) {
                throw tooMany();
            }
        }
        return found.stream()
                .max(Comparator.comparingLong(each -> each.letter().stored().record().time()))
                .orElse(null);
    }

    private static StreamException tooMany() {
        return StreamException.unavailable(
                "the dead letters could not be searched within "
                        + PATIENCE.toSeconds()
                        + " s; try again, or let retention remove old ones");
    }

    /** Asks until the end, or until a reply is enough; false if the time ran out first. */
    private boolean scan(
            Place place, Action action, DeadLetterFilter filter, Predicate<DeadLetterReply> goesOn)
            throws StreamException {
        long from = action == Action.FIND ? Long.MAX_VALUE : 0;
        while (System.nanoTime() - deadline < 0) {
            DeadLetterRequest request =
                    new DeadLetterRequest(
                            action,
                            group,
                            List.of(),
                            from,
                            action == Action.FIND ? 1 : DeadLetterService.MAX_DECIDED,
                            filter);
            DeadLetterReply reply =
                    BlockingCall.of(then ->
                            streams.deadLetters(place.stream(), place.partition(), request, then));
            from = reply.findings().next();
            if (!goesOn.test(reply) || from < 0) {
                return true;
            }
        }
        return false;
    }

    private final class Listing implements MergedList.Source<Letter> {
        private final DeadLetterFilter filter;
        private final boolean newestFirst;

        Listing(DeadLetterFilter filter, boolean newestFirst) {
            this.filter = filter;
            this.newestFirst = newestFirst;
        }

        @Override
        public List<String> partitions() {
            return places.stream().map(place -> place.id(0)).toList();
        }

        @Override
        public long start() {
            return newestFirst ? Long.MAX_VALUE : 0;
        }

        @Override
        public void fetch(int index, long from, int limit, Callback<MergedList.Part<Letter>> then)
                throws StreamException {
            Place place = places.get(index);
            streams.deadLetters(
                    place.stream(),
                    place.partition(),
                    new DeadLetterRequest(
                            newestFirst ? Action.NEWEST : Action.OLDEST,
                            group,
                            List.of(),
                            from,
                            limit,
                            filter),
                    then.after(reply ->
                            then.done(
                                    new MergedList.Part<>(
                                            reply.listed().stream().map(place::letter).toList(),
                                            reply.findings().next()))));
        }

        @Override
        public long from(Letter letter) {
            return letter.stored().record().offset();
        }

        @Override
        public long rank(Letter letter) {
            return letter.stored().record().time() * (newestFirst ? -1 : 1);
        }

        @Override
        public int bytes(Letter letter) {
            return letter.stored().record().size();
        }
    }
}
