package io.rotamq.server.admin.topics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Role;
import io.rotamq.api.Route;
import io.rotamq.core.Node;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /topics}: adds up the trees of all nodes. Each node counts what is published to it, so
 * no message crosses the link for a tree's sake.
 */
public final class TopicRoutes implements ApiModule {
    private static final Comparator<TopicRow> UPPER_LEVELS_FIRST =
            Comparator.comparingLong(TopicRoutes::depth)
                    .thenComparing(row -> Objects.requireNonNullElse(row.topic(), ""));

    private final Node node;
    private final TopicWatches watches;
    private final NodeQuery<Selection, Rows> rows;
    private final AtomicBoolean expiryDue = new AtomicBoolean();
    private final ScheduledExecutorService background =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofVirtual().name("rotamq-topics").factory());

    record Selection(String filter, List<String> open, @Nullable String selected) {}

    record Rows(List<TopicRow> items) {}

    record Tree(
            long messages,
            @Nullable Long unlisted,
            List<TopicRow> items,
            boolean complete,
            List<String> unreachable) {}

    public TopicRoutes(Node node, Nodes nodes) {
        this.node = node;
        this.watches =
                new TopicWatches(
                        System::nanoTime,
                        node.tracer()::observe,
                        filter -> new TopicTree(topic -> retained(filter, topic)),
                        this::addRetained);
        this.rows = nodes.register("topics", Selection.class, Rows.class, this::localRows);
    }

    /** The payloads of all topics are for admins only, as in the test client. */
    @Override
    public List<Route> routes() {
        return List.of(Route.get("/api/v1/topics", this::tree).requiring(Role.ADMIN));
    }

    @Override
    public String openApi() {
        return "/openapi/topics.yaml";
    }

    @Override
    public void close() {
        background.shutdownNow();
    }

    private Tree tree(ApiRequest request) throws ApiException {
        String filter = request.query("filter").filter(text -> !text.isEmpty()).orElse("#");
        parse(filter);
        String open = request.query("open").orElse("");
        if (!open.isEmpty() && !open.endsWith("#")) {
            throw ApiRequest.invalid("open", open, "branches, each followed by #, as in a#a/b#");
        }
        String[] branches = open.split("#", -1);
        Answers<Rows> answers =
                rows.askAll(
                        new Selection(
                                filter,
                                Arrays.asList(branches).subList(0, branches.length - 1),
                                request.query("topic").orElse(null)));
        Map<@Nullable String, TopicRow> sums = new HashMap<>();
        for (Rows part : answers.byNode().values()) {
            part.items().forEach(row -> sums.merge(row.topic(), row, TopicRow::plus));
        }
        List<TopicRow> all = new ArrayList<>(sums.values());
        all.sort(UPPER_LEVELS_FIRST);
        TopicRow root = all.getFirst();
        return new Tree(
                root.messages(),
                root.unlisted(),
                all.subList(1, Math.min(all.size(), TopicTree.MAX_ROWS)),
                all.size() <= TopicTree.MAX_ROWS,
                answers.unreachable());
    }

    private static long depth(TopicRow row) {
        String topic = row.topic();
        return topic == null ? -1 : topic.chars().filter(each -> each == '/').count();
    }

    private static TopicFilter parse(String text) throws ApiException {
        TopicFilter filter = text.startsWith("$share/") ? null : TopicFilter.parse(text);
        if (filter == null) {
            throw ApiRequest.invalid(
                    "filter", text, "an MQTT topic filter without $share, such as sensors/#");
        }
        return filter;
    }

    private Rows localRows(Selection selection) throws ApiException {
        TopicTree tree = watches.watch(parse(selection.filter()));
        scheduleExpiry();
        return new Rows(tree.rows(Set.copyOf(selection.open()), selection.selected()));
    }

    /** The timer runs only while there is a tree. */
    private void scheduleExpiry() {
        if (expiryDue.compareAndSet(false, true)) {
            var _ = background.schedule(this::expire, 1, TimeUnit.SECONDS);
        }
    }

    private void expire() {
        expiryDue.set(false);
        if (watches.expire()) {
            scheduleExpiry();
        }
    }

    /** A level of the tree need not match its filter, nor be a topic at all. */
    private byte @Nullable [] retained(TopicFilter filter, String level) {
        TopicName topic = TopicName.parse(level.getBytes(UTF_8));
        return topic == null || !filter.matches(topic)
                ? null
                : node.admin()
                        .retained(topic)
                        .map(message -> message.publish().payload())
                        .orElse(null);
    }

    /** In the background, because there may be millions. */
    private void addRetained(TopicFilter filter, TopicTree tree) {
        background.execute(() ->
                node.admin()
                        .forEachRetained(
                                filter, message -> tree.addRetained(message.topic().toString())));
    }
}
