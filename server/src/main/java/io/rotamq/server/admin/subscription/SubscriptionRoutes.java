package io.rotamq.server.admin.subscription;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Route;
import io.rotamq.api.paging.Page;
import io.rotamq.api.paging.PageCollector;
import io.rotamq.api.paging.PageRequest;
import io.rotamq.core.Node;
import io.rotamq.core.session.Subscription;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.server.admin.resource.SessionReader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the subscriptions of all nodes by filter, and subscribes over HTTP. */
public final class SubscriptionRoutes implements ApiModule {
    private final Node node;
    private final String local;
    private final NodeQuery<Selection, NodePage> list;

    /** With a {@code topic}, only the filters that match it. */
    record Selection(PageRequest page, String topic) {}

    record NodePage(List<Item> items, long total, @Nullable String end) {}

    record Item(
            String filter,
            String clientId,
            String node,
            boolean connected,
            int qos,
            boolean noLocal,
            boolean retainAsPublished) {
        String key() {
            return filter + '\0' + clientId;
        }
    }

    public SubscriptionRoutes(Node node, Nodes nodes) {
        this.node = node;
        this.local = nodes.local();
        this.list =
                nodes.register("subscriptions", Selection.class, NodePage.class, this::localPage);
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get("/api/v1/subscriptions", this::list),
                Route.post("/api/v1/subscribe", new HttpSubscribeHandler(node, local)));
    }

    @Override
    public String openApi() {
        return "/openapi/subscriptions.yaml";
    }

    private Page list(ApiRequest request) throws ApiException {
        PageRequest paging = PageRequest.of(request);
        String topic = request.query("topic").orElse("");
        topic(topic);
        Answers<NodePage> answers = list.askAll(new Selection(paging, topic));
        PageCollector<Item> page = new PageCollector<>(paging);
        long total = 0;
        for (NodePage part : answers.byNode().values()) {
            page.endAt(part.end());
            part.items().forEach(item -> page.add(item.key(), item));
            total += part.total();
        }
        return new Page(page.items(), total, page.nextCursor(), answers.unreachable());
    }

    private NodePage localPage(Selection selection) throws ApiException {
        TopicName topic = topic(selection.topic());
        List<String> clientIds = new ArrayList<>();
        node.admin().forEachClientId(clientIds::add);
        // The shards take turns, so they can share the page, and no more than it is held.
        PageCollector<Item> page = new PageCollector<>(selection.page());
        new SessionReader(node.admin())
                .read(clientIds, session -> collect(session, selection.page(), topic, page));
        return new NodePage(page.items(), page.total(), page.end());
    }

    private PageCollector<Item> collect(
            SessionEntry session,
            PageRequest paging,
            @Nullable TopicName topic,
            PageCollector<Item> page) {
        for (Subscription each : session.session().subscriptions()) {
            String filter = each.filter().toString();
            if ((topic == null || each.filter().filter().matches(topic))
                    && (paging.matches(filter) || paging.matches(session.clientId()))) {
                Item item =
                        new Item(
                                filter,
                                session.clientId(),
                                local,
                                session.client() != null,
                                each.grant().qos(),
                                each.grant().noLocal(),
                                each.grant().retainAsPublished());
                page.add(item.key(), item);
            }
        }
        return page;
    }

    private static @Nullable TopicName topic(String text) throws ApiException {
        try {
            return text.isEmpty() ? null : TopicName.of(text);
        } catch (IllegalArgumentException e) {
            throw ApiRequest.invalid("topic", text, "a topic name, without + and #");
        }
    }
}
