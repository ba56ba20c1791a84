package io.rotamq.server.group;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Nodes;
import io.rotamq.api.Route;
import io.rotamq.config.settings.StreamOption;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.core.durablegroup.conversion.ImportProgress;
import io.rotamq.core.port.GroupOption;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Creates a durable group in one step, and deletes groups. */
public final class PoolRoutes implements ApiModule {
    private static final String[] FIELDS =
            Stream.concat(
                            Stream.of("share", "filter", "type", "start", "stream", "partitions"),
                            Stream.concat(
                                    GroupOption.ALL.stream().map(GroupOption::key),
                                    StreamOption.OF_GATE.stream().map(StreamOption::key)))
                    .toArray(String[]::new);

    private final GroupDirectory groups;
    private final GroupDeletion deletion;
    private final WorkerCommand worker;

    public PoolRoutes(GroupDirectory groups, Nodes nodes, WorkerCommand worker) {
        this.deletion = new GroupDeletion(groups, nodes);
        this.worker = worker;
        this.groups = groups;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.post("/api/v1/groups", this::create)
                        .withDryRun(r -> groups.copy(r).create(ApiJson.flat(r.body(), false))),
                Route.delete("/api/v1/group", deletion::delete)
                        .withDryRun(r -> groups.copy(r).discard(GroupName.groupOf(r))));
    }

    @Override
    public String openApi() {
        return "/openapi/pools.yaml";
    }

    private Map<String, Object> create(ApiRequest request) throws ApiException, IOException {
        Map<String, String> options = request.fields(FIELDS);
        Pools.Creation pool = new GroupChanges(groups).create(options);
        GroupName name = GroupName.of(pool.definition().group());
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("created", pool.created());
        view.put("subscription", StreamOptions.describe(pool.definition()));
        view.put("stream-created", pool.streamCreated());
        view.put("stream", StreamOptions.describe(pool.stream()));
        view.put("retries", RetryText.of(pool.definition().options(), true));
        view.put("command", worker.of(name));
        view.put("warnings", pool.warnings());
        ImportProgress progress =
                groups.streams().conversions().importProgress(name.subscription());
        if (!progress.isDone()) {
            view.put("moving", GroupProblems.describe(progress));
        }
        return view;
    }
}
