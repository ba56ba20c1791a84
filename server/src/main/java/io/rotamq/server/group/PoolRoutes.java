package io.rotamq.server.group;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Nodes;
import io.rotamq.api.Refusals;
import io.rotamq.api.Route;
import io.rotamq.config.settings.StreamOption;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.stream.conversion.ImportProgress;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.Internal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates a durable group in one step, and deletes groups. */
@Internal
public final class PoolRoutes implements ApiModule {
    private static final String[] FIELDS =
            Stream.concat(
                            Stream.of("share", "filter", "type", "start", "stream", "partitions"),
                            Stream.concat(
                                    GroupOption.ALL.stream().map(GroupOption::key),
                                    StreamOption.OF_GATE.stream().map(StreamOption::key)))
                    .toArray(String[]::new);

    private final GroupDirectory groups;
    private final Pools pools;
    private final PlainGroupDeletion plain;
    private final WorkerCommand worker;

    record Deleted(
            String deleted, @Nullable String deletedStream, long dropped, List<String> warnings) {}

    public PoolRoutes(GroupDirectory groups, Nodes nodes, WorkerCommand worker) {
        this.plain = new PlainGroupDeletion(groups, nodes);
        this.worker = worker;
        this.groups = groups;
        this.pools = new Pools(groups.node().streams(), groups.streams());
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.post("/api/v1/groups", this::create),
                Route.delete("/api/v1/group", this::delete));
    }

    @Override
    public String openApi() {
        return "/openapi/pools.yaml";
    }

    private Map<String, Object> create(ApiRequest request) throws ApiException, IOException {
        Map<String, String> options = request.fields(FIELDS);
        String share = options.remove("share");
        String filter = options.remove("filter");
        if (share == null || filter == null) {
            throw ApiException.badRequest("a new group needs a share name and a topic filter");
        }
        GroupName name = GroupName.parse(share, filter);
        // A subscription does not hold these; they are checked first, and set last.
        Map<String, String> ofRule = new LinkedHashMap<>(options);
        ofRule.keySet()
                .removeIf(
                        key ->
                                !key.equals(GroupOption.PAUSED.key())
                                        && !GroupChanges.ADMISSION.contains(key));
        options.keySet().removeAll(ofRule.keySet());
        if (!ofRule.isEmpty()) {
            GroupChanges.ruleFor(name, ofRule);
        }
        // Programs that predate retry-for count on ten attempts being the end.
        boolean recommended =
                request.choice("defaults", "basic", "recommended").equals("recommended");
        if (!recommended && !groups.durable().containsKey(name)) {
            options.putIfAbsent(GroupOption.RETRY_FOR.key(), "0s");
        }
        Pools.Creation pool;
        try {
            pool = pools.create(name.subscription(), options);
        } catch (StreamException e) {
            throw Refusals.of(e);
        }
        List<String> warnings = new ArrayList<>(pool.warnings());
        if (!ofRule.isEmpty()) {
            warnings.addAll(
                    new MoveRetry(groups)
                            .write(name, now -> new GroupChanges(groups).set(now, ofRule)));
        }
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("created", pool.created());
        view.put("subscription", StreamOptions.describe(pool.subscription()));
        view.put("stream-created", pool.streamCreated());
        view.put("stream", StreamOptions.describe(pool.stream()));
        view.put("retries", RetryText.of(pool.subscription().options(), true));
        view.put("command", worker.of(name));
        view.put("warnings", warnings);
        ImportProgress progress = groups.streams().importProgress(name.subscription());
        if (!progress.isDone()) {
            view.put("moving", GroupProblems.describe(progress));
        }
        return view;
    }

    private Deleted delete(ApiRequest request) throws ApiException, IOException {
        return new MoveRetry(groups)
                .write(groups.resolve(request), name -> delete(name, request.flag("discard")));
    }

    private Deleted delete(GroupName name, boolean discard) throws ApiException, StreamException {
        if (groups.durable(name) == null) {
            PlainGroupDeletion.Use last = plain.delete(name, discard);
            return new Deleted(
                    name.toString(),
                    null,
                    last.jobs(),
                    List.of(
                            "Offline clients that have lost this subscription, and are not told so:"
                                    + " "
                                    + last.members()));
        }
        Pools.Deletion deletion = pools.delete(name.subscription(), discard);
        return new Deleted(
                name.toString(),
                deletion.stream(),
                deletion.dropped(),
                groups.find(name) == null
                        ? List.of()
                        : List.of("Its workers stay subscribed, as a plain group"));
    }
}
