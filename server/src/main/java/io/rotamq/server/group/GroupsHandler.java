package io.rotamq.server.group;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Responder;
import io.rotamq.api.Route;
import io.rotamq.api.http.Exchange;
import io.rotamq.core.share.GroupSnapshot;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code GET /groups}: this node's part of every group, streamed so that it is never in memory as a
 * whole. With {@code share} and {@code filter}, one group and all its members.
 */
record GroupsHandler(LocalGroups local) implements Route.Handler {
    private static final int BATCH = 1_000;

    @Override
    public Object handle(ApiRequest request) throws ApiException {
        String share = request.query("share").orElse(null);
        String filter = request.query("filter").orElse(null);
        if (share == null && filter == null) {
            return (Responder) this::all;
        }
        if (share == null || filter == null) {
            throw ApiException.badRequest(
                    "one group is named by both share and filter; without them all are listed");
        }
        GroupReport report = GroupReport.ofThisNode(local);
        GroupName name = new GroupName(share, filter);
        if (local.groups().find(name) == null && !report.names().contains(name)) {
            throw GroupDirectory.missing(share, filter, report.names());
        }
        return withLocalFields(report.details(name, local.groups().snapshot(name).members()));
    }

    private void all(Exchange exchange) throws ApiException {
        GroupReport report = GroupReport.ofThisNode(local);
        List<GroupName> names = List.copyOf(report.names());
        try (JsonGenerator json =
                ApiJson.MAPPER.createGenerator(exchange.stream("application/json"))) {
            json.writeStartObject();
            json.writeArrayPropertyStart("groups");
            for (int from = 0; from < names.size(); from += BATCH) {
                report.summaries(names.subList(from, Math.min(names.size(), from + BATCH)))
                        .forEach(view -> json.writePOJO(withLocalFields(view)));
            }
            json.writeEndArray();
            json.writeEndObject();
        }
    }

    /** This route counts the deliveries of a plain group's present members only. */
    private ObjectNode withLocalFields(ObjectNode view) {
        GroupSnapshot group =
                local.groups()
                        .snapshot(
                                new GroupName(
                                        view.path("share").asString(),
                                        view.path("filter").asString()));
        boolean durable = view.path("durable").asBoolean();
        if (!durable) {
            GroupViews.counts(group.counts()).forEach(view::put);
        }
        return view.put("owner-shard", group.owner())
                .put("cursor", durable || group.cursor() < 0 ? null : Long.valueOf(group.cursor()));
    }
}
