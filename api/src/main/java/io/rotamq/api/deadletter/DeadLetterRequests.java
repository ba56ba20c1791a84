package io.rotamq.api.deadletter;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Selections;
import io.rotamq.api.consent.Consent;
import io.rotamq.api.consent.Loss;
import io.rotamq.api.deadletter.DeadLetterService.Letter;
import io.rotamq.api.paging.MergedList;
import io.rotamq.core.job.deadletter.queue.DeadLetterCause;
import io.rotamq.core.job.deadletter.queue.DeadLetterFilter;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Answers the HTTP requests about a group's dead letters, under whichever route. */
public final class DeadLetterRequests {
    private static final int DEFAULT_PAGE = 100;
    private static final int MAX_ERRORS = 100;
    private static final int MAX_SEARCH = 1_024;

    private final DeadLetterService letters;

    /** Redrives or discards letters. */
    public interface Decider {
        /** Null identifiers stand for up to {@code limit} of all letters. */
        DeadLetterService.Decided decide(@Nullable List<String> ids, int limit)
                throws StreamException, ApiException;
    }

    public DeadLetterRequests(DeadLetterService letters) {
        this.letters = letters;
    }

    public Map<String, ?> list(ApiRequest request, SubscriptionFilter group)
            throws StreamException, ApiException {
        request.reserveForPayloads();
        int maxPayload = request.number("max-payload", Integer.MAX_VALUE, 0, Integer.MAX_VALUE);
        DeadLetterService.Page page = page(request, group);
        Map<String, @Nullable Object> view = new LinkedHashMap<>();
        view.put(
                "items",
                page.letters().stream().map(each -> DeadLetterViews.of(each, maxPayload)).toList());
        view.put("total", page.total());
        view.put("next-cursor", page.next());
        view.put("stream", page.stream());
        return view;
    }

    private DeadLetterService.Page page(ApiRequest request, SubscriptionFilter group)
            throws StreamException, ApiException {
        String cursor = request.query("cursor").filter(text -> !text.isEmpty()).orElse(null);
        int limit = request.number("limit", DEFAULT_PAGE, 1, DeadLetterService.MAX_LISTED);
        boolean newestFirst = request.choice("order", "oldest", "newest").equals("newest");
        String search = request.query("search").orElse("");
        if (search.length() > MAX_SEARCH) {
            throw ApiRequest.invalid("search", search, "up to " + MAX_SEARCH + " characters");
        }
        DeadLetterFilter filter =
                new DeadLetterFilter(
                        search, DeadLetterCause.of(request.query("error").orElse("")), "", "");
        if (request.query("id").isPresent()) {
            return page(group, List.of(letters.get(group, request.required("id"))), null);
        }
        if (!newestFirst && filter.equals(DeadLetterFilter.NONE)) {
            return letters.list(group, cursor, limit);
        }
        MergedList.Page<Letter> found =
                letters.search(group).list(filter, newestFirst, cursor, limit);
        return page(group, found.items(), found.next());
    }

    private DeadLetterService.Page page(
            SubscriptionFilter group, List<Letter> found, @Nullable String next) {
        return new DeadLetterService.Page(
                found, letters.counts().of(group), next, letters.streamOf(group));
    }

    /** The letters that await a decision, counted by their error. */
    public Map<String, ?> errors(ApiRequest request, SubscriptionFilter group)
            throws StreamException, ApiException {
        int limit = request.number("limit", MAX_ERRORS, 1, DeadLetterService.MAX_LISTED);
        DeadLetterSearch.Causes found = letters.search(group).causes();
        List<DeadLetterCause> listed = found.causes().stream().limit(limit).toList();
        long covered = listed.stream().mapToLong(DeadLetterCause::count).sum();
        long total = Math.max(covered, letters.counts().of(group));
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("items", listed.stream().map(ErrorView::of).toList());
        view.put("other", total - covered);
        view.put("total", total);
        view.put("complete", found.complete());
        return view;
    }

    record ErrorView(String error, String example, long count, String first, String last) {
        static ErrorView of(DeadLetterCause cause) {
            return new ErrorView(
                    cause.cause(),
                    cause.example(),
                    cause.count(),
                    DeadLetterViews.time(cause.first()),
                    DeadLetterViews.time(cause.last()));
        }
    }

    public Map<String, ?> redrive(ApiRequest request, SubscriptionFilter group)
            throws StreamException, ApiException, IOException {
        return decide(
                "redriven",
                request,
                group,
                DeadLetterService.MAX_DECIDED,
                (ids, limit) -> letters.redrive(group, ids, limit));
    }

    /** The oldest go first, so a confirmed count spares those that have come since. */
    public Object discard(ApiRequest request, SubscriptionFilter group)
            throws ApiException, IOException {
        Consent consent = Consent.impliedBy(request);
        int most = (int) Math.min(consent.limit(), DeadLetterService.MAX_DECIDED);
        return consent.run(
                () -> consent.isCounted() ? List.of() : selected(request, group),
                () ->
                        decide(
                                "discarded",
                                request,
                                group,
                                DeadLetterService.MAX_DECIDED,
                                (ids, limit) ->
                                        letters.discard(
                                                group,
                                                ids == null
                                                        ? null
                                                        : ids.subList(
                                                                0, Math.min(ids.size(), most)),
                                                Math.min(limit, most))));
    }

    private List<Loss> selected(ApiRequest request, SubscriptionFilter group)
            throws StreamException, ApiException, IOException {
        JsonNode body = Selections.body(request);
        List<String> ids = Selections.ids(body, "dead letters", "limit", "error");
        String error = Selections.text(body, "error");
        long count;
        if (ids != null) {
            count = ids.size();
        } else if (error != null) {
            count = letters.search(group).select(DeadLetterCause.of(error), 1).count();
        } else {
            count = letters.list(group, null, 1).total();
        }
        return List.of(Loss.of(count, true, "dead letter", ""));
    }

    /**
     * Has the letters decided that the body selects.
     *
     * @param batch the most letters with one error that the decider is given
     */
    public Map<String, ?> decide(
            String verb, ApiRequest request, SubscriptionFilter group, int batch, Decider decider)
            throws StreamException, ApiException, IOException {
        JsonNode body = Selections.body(request);
        List<String> ids = Selections.ids(body, "dead letters", "limit", "error");
        String error = Selections.text(body, "error");
        if (error == null) {
            return view(verb, decider.decide(ids, ids == null ? limit(body) : ids.size()));
        }
        DeadLetterSearch.Selected selected;
        SubscriptionFilter name;
        do {
            name = letters.currentName(group);
            selected =
                    letters.search(name)
                            .select(DeadLetterCause.of(error), Math.min(batch, limit(body)));
        } while (!name.equals(letters.currentName(group)));
        long count =
                selected.ids().isEmpty()
                        ? 0
                        : decider.decide(selected.ids(), selected.ids().size()).count();
        return view(
                verb, new DeadLetterService.Decided(count, selected.count() - count, List.of()));
    }

    private static int limit(JsonNode body) throws ApiException {
        int limit =
                body.hasNonNull("limit")
                        ? body.path("limit").asInt(0)
                        : DeadLetterService.MAX_DECIDED;
        if (limit < 1 || limit > DeadLetterService.MAX_DECIDED) {
            throw ApiRequest.invalid(
                    "limit",
                    body.path("limit").toString(),
                    "a whole number from 1 to " + DeadLetterService.MAX_DECIDED);
        }
        return limit;
    }

    private static Map<String, ?> view(String verb, DeadLetterService.Decided decided) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put(verb, decided.count());
        view.put("remaining", decided.remaining());
        view.put("unknown", decided.unknown());
        return view;
    }
}
