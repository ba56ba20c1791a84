package io.rotamq.server.api.resource;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.ServerResponse;
import io.rotamq.core.share.GroupSnapshot;
import io.rotamq.server.api.ApiException;
import io.rotamq.server.api.ApiJson;
import io.rotamq.server.api.ApiRequest;
import io.rotamq.server.api.Route;
import io.rotamq.server.sharing.Sharing;
import io.rotamq.server.status.Membership;
import java.io.OutputStream;
import tools.jackson.core.JsonGenerator;

/**
 * {@code GET /groups}: streams the list of all groups, so that it is never in memory as a whole.
 * With {@code share} and {@code filter}, returns one group and its members.
 */
public record GroupsHandler(Sharing sharing, Membership membership) implements Route.Handler {
    @Override
    public Object handle(ApiRequest request) throws ApiException {
        String share = request.query("share").orElse(null);
        String filter = request.query("filter").orElse(null);
        if (share == null && filter == null) {
            return (Handler) (_, response) -> all(response);
        }
        if (share == null || filter == null) {
            throw ApiException.badRequest(
                    "one group is named by both share and filter; without them all are listed");
        }
        GroupSnapshot group =
                sharing.group(share, filter)
                        .orElseThrow(
                                () ->
                                        ApiException.notFound(
                                                "there is no group with share \""
                                                        + share
                                                        + "\" and filter \""
                                                        + filter
                                                        + "\""));
        return GroupViews.details(group, membership.node());
    }

    private void all(ServerResponse response) {
        response.header(HeaderValues.create(HeaderNames.CONTENT_TYPE, "application/json"));

        OutputStream out = response.outputStream();
        try (JsonGenerator json = ApiJson.MAPPER.createGenerator(out)) {
            json.writeStartObject();
            json.writeArrayPropertyStart("groups");
            sharing.forEachGroup(group -> json.writePOJO(GroupViews.summary(group)));
            json.writeEndArray();
            json.writeEndObject();
        }
    }
}
