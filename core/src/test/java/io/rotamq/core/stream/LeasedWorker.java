package io.rotamq.core.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.Node;
import io.rotamq.mqtt.Connack;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ConnectProperties;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Disconnect;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Suback;
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.SubscribeRequest;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * One process of a worker, which does what docs/reference/settlement.md says of leases and nothing
 * more. Its handlers take time, fail now and then, and stop when they are told to.
 */
final class LeasedWorker {
    private static final String HEARTBEAT = "$SYS/settle/heartbeat";
    private static final int KEEP_ALIVE_SECONDS = 4;
    private static final long NEVER = Long.MAX_VALUE;
    private static final long LEAVE_MILLIS = 2_000;

    final String id;
    final String name;
    @Nullable WorkerSocket socket;

    /** Its network is frozen: nothing passes, and no connection opens. */
    boolean frozen;

    private final FaultyBroker broker;
    private final Agenda agenda;
    private final Random random;
    private final LeaseChecker checker;
    private final Plan plan;
    private final int slots;
    private final int prefetch;
    private final List<LeasedJob> waiting = new ArrayList<>();
    private final Map<String, Handler> handlers = new LinkedHashMap<>();
    private final List<Result> results = new ArrayList<>();
    private final Map<Long, Long> sentAt = new HashMap<>();
    private boolean joined;
    private boolean leaving;
    private boolean exited;
    private long heartbeats;
    private long interval = 1_000;
    private long lease;
    private long nextHeartbeat;
    private long nextConnect;

    /** When it sent the oldest CONNECT or heartbeat since which nothing has come. */
    private long silentSince;

    private boolean accepted;

    /** Each of the CONNECT packets that it has given up may yet take its session over. */
    private int abandonedConnects;

    private long leaveBy = NEVER;

    /** 0 while it has none. */
    private long deadline;

    /** How long its handlers take to stop at the deadline. */
    private long margin;

    /** Whether the group sends several jobs of a key at once, which the worker must order. */
    private boolean ordersLocally;

    /** No job begins until this heartbeat is answered; 0 if there is no such pause. */
    private long pausedUntil;

    /**
     * What the jobs of a run are like.
     *
     * @param lease what the worker assumes until its first answer
     */
    record Plan(boolean keyed, long lease, long longestJob) {}

    private static final class Handler {
        final LeasedJob job;
        long endsAt;
        String result;
        boolean stopping;

        Handler(LeasedJob job, long endsAt, String result) {
            this.job = job;
            this.endsAt = endsAt;
            this.result = result;
        }
    }

    private static final class Result {
        final LeasedJob job;
        final String word;

        /** The first heartbeat that follows it on this connection. */
        long before = NEVER;

        Result(LeasedJob job, String word) {
            this.job = job;
            this.word = word;
        }
    }

    LeasedWorker(String id, String name, FaultyBroker broker, LeaseChecker checker, Plan plan) {
        this.id = id;
        this.name = name;
        this.broker = broker;
        this.checker = checker;
        this.plan = plan;
        agenda = broker.agenda;
        random = broker.random;
        lease = plan.lease();
        slots = 1 + random.nextInt(4);
        prefetch = random.nextBoolean() ? 0 : random.nextInt(4);
    }

    boolean hasExited() {
        return exited;
    }

    /** Whether it is connected, and its latest heartbeats have renewed its lease. */
    boolean isRenewing() {
        return joined && deadline - agenda.now() > lease / 2;
    }

    boolean isIdle() {
        return handlers.isEmpty() && results.isEmpty();
    }

    /** As SIGTERM does. */
    void leave() {
        agenda.note(name + " leaves");
        leaving = true;
        nextHeartbeat = 0;
    }

    /** As SIGKILL does. The test decides what the broker sees of it. */
    void die() {
        agenda.note(name + " dies");
        exit(false);
    }

    void tick() {
        long now = agenda.now();
        if (exited) {
            return;
        }
        checkDeadline();
        List.copyOf(handlers.values()).stream()
                .filter(each -> each.endsAt <= now)
                .forEach(this::finish);
        if (socket == null) {
            connect();
        } else if (now - silentSince > lease / 3) {
            agenda.note(name + " gives its connection up");
            disconnected();
        } else if (joined && now >= nextHeartbeat) {
            heartbeat();
        }
        begin();
        if (leaving && handlers.isEmpty()) {
            finishLeaving();
        }
    }

    private void checkDeadline() {
        if (deadline != 0 && agenda.now() >= deadline) {
            deadline = 0;
            checker.leaseLost(name);
            handlers.values().forEach(each -> stop(each, margin));
        }
    }

    private void finishLeaving() {
        if (leaveBy == NEVER) {
            leaveBy = agenda.now() + LEAVE_MILLIS;
            nextHeartbeat = 0;
        } else if (results.isEmpty() || agenda.now() >= leaveBy) {
            agenda.note(name + " exits");
            if (joined) {
                socket.write(Disconnect.of(ReasonCode.SUCCESS, Details.NONE));
            }
            // Without its DISCONNECT, the broker cannot tell an exit from a death.
            exit(joined && results.isEmpty() && !socket.isSevered());
        }
    }

    private void exit(boolean orderly) {
        exited = true;
        checker.exited(name, orderly);
        if (socket != null) {
            socket.leave();
        }
    }

    private void connect() {
        if (frozen || agenda.now() < nextConnect) {
            return;
        }
        nextConnect = agenda.now() + random.nextInt(300);
        Node node = broker.anyNode();
        if (node == null) {
            return;
        }
        socket = new WorkerSocket(this, node, random.nextInt(node.shards()));
        broker.sockets.add(socket);
        silentSince = agenda.now();
        accepted = false;
        List<UserProperty> properties =
                List.of(
                        new UserProperty("rotamq-lease", "token-of-process-" + name),
                        new UserProperty("rotamq-concurrency", Integer.toString(slots)),
                        new UserProperty("rotamq-prefetch", Integer.toString(prefetch)));
        socket.write(
                new Connect(
                        ProtocolVersion.MQTT_5,
                        id,
                        true,
                        (int) Math.max(KEEP_ALIVE_SECONDS, lease / 1_000),
                        new ConnectProperties(
                                0,
                                slots + prefetch,
                                Long.MAX_VALUE,
                                0,
                                false,
                                true,
                                null,
                                null,
                                properties),
                        null,
                        null,
                        null));
    }

    void disconnected() {
        agenda.note(name + " is disconnected");
        socket.leave();
        socket = null;
        if (joined && deadline == 0) {
            checker.leftWithoutLease();
        }
        abandonedConnects += accepted ? 0 : 1;
        joined = false;
        waiting.clear();
        results.forEach(each -> each.before = NEVER);
    }

    void receive(Packet packet) {
        silentSince = NEVER;
        switch (packet) {
            case Connack connack when !connack.reasonCode().isError() -> {
                accepted = true;
                silentSince = agenda.now();
                SubscribeRequest group =
                        new SubscribeRequest(StreamWorld.GROUP, 1, false, false, 0);
                socket.write(new Subscribe(1, 0, List.of(group), List.of()));
            }
            case Suback suback when !suback.reasonCodes().getFirst().isError() -> claim();
            case Publish publish when publish.qos() == 0 ->
                    answered(new HeartbeatAnswer(new String(publish.payload(), UTF_8)));
            case Publish publish -> delivered(publish);
            case Disconnect disconnect -> {
                agenda.note(name + " gets " + disconnect.reasonCode() + " " + disconnect.details());
                JobOrderChecker.require(
                        disconnect.reasonCode() != ReasonCode.SESSION_TAKEN_OVER
                                || abandonedConnects-- > 0,
                        "a worker is told that another process has its identifier",
                        name);
                disconnected();
            }
            default -> {
                agenda.note(name + " is refused: " + packet);
                disconnected();
            }
        }
    }

    private void claim() {
        agenda.note(
                name + " claims at " + broker.nameOf(socket.node) + " with " + (heartbeats + 1));
        joined = true;
        results.forEach(this::send);
        heartbeat();
    }

    private void delivered(Publish publish) {
        socket.write(new Puback(publish.packetId(), ReasonCode.SUCCESS, Details.NONE));
        String payload = new String(publish.payload(), UTF_8);
        StreamClient.Seen seen = new StreamClient.Seen(payload, 0, agenda.now(), publish);
        LeasedJob job =
                new LeasedJob(
                        seen.property("rotamq-settle"),
                        payload,
                        plan.keyed() ? seen.key() : payload,
                        seen.offset(),
                        seen.attempt());
        agenda.note(name + " gets " + job);
        waiting.add(job);
        begin();
    }

    private void begin() {
        for (LeasedJob job : List.copyOf(waiting)) {
            if (handlers.size() == slots || agenda.now() >= deadline || pausedUntil != 0) {
                return;
            }
            if (ordersLocally
                    && handlers.values().stream()
                            .anyMatch(each -> each.job.key().equals(job.key()))) {
                continue;
            }
            waiting.remove(job);
            checker.began(name, job);
            long time = random.nextLong(random.nextInt(5) == 0 ? plan.longestJob() : 300);
            String result = random.nextInt(12) == 0 ? "retry" : "done";
            Handler handler = new Handler(job, agenda.now() + time, result);
            handlers.put(job.name(), handler);
            if (random.nextInt(40) == 0) {
                agenda.after(time / 2, () -> exceedTimeLimit(handler));
            }
        }
    }

    /** The handler goes on for a while, but not beyond the worker's deadline. */
    private void exceedTimeLimit(Handler handler) {
        if (!exited && !handler.stopping && handlers.containsValue(handler)) {
            agenda.note(name + " times " + handler.job + " out");
            handler.stopping = true;
            handler.result = "retry";
            handler.endsAt = agenda.now() + random.nextLong(plan.longestJob());
        }
    }

    private void stop(Handler handler, long within) {
        handler.endsAt = Math.min(handler.endsAt, agenda.now() + within);
        if (!handler.stopping) {
            handler.stopping = true;
            handler.result = "return";
        }
    }

    private void finish(Handler handler) {
        handlers.remove(handler.job.name());
        checker.ended(name, handler.job, handler.result);
        report(handler.job, handler.result);
        if (ordersLocally && !handler.result.equals("done")) {
            pausedUntil = heartbeats + 1;
            nextHeartbeat = 0;
        }
    }

    private void report(LeasedJob job, String word) {
        results.add(new Result(job, word));
        if (joined) {
            send(results.getLast());
        }
    }

    private void send(Result result) {
        result.before = heartbeats + 1;
        publish(
                result.job.name(),
                result.word.equals("done") ? "done\n" + result.job.result() : result.word);
    }

    private void heartbeat() {
        StringBuilder text = new StringBuilder("heartbeat " + ++heartbeats);
        handlers.forEach((job, handler) ->
                text.append(handler.stopping ? "\nstopping " : "\nrunning ").append(job));
        handlers.keySet().forEach(job -> text.append("\nprogress " + job + " " + heartbeats));
        sentAt.put(heartbeats, agenda.now());
        silentSince = Math.min(silentSince, agenda.now());
        nextHeartbeat = agenda.now() + interval;
        publish(HEARTBEAT, text + (leaving ? "\nleaving" : ""));
    }

    private void answered(HeartbeatAnswer answer) {
        checkDeadline();
        long number = answer.number("heartbeat").orElseThrow();
        long sent = sentAt.get(number);
        interval = answer.number("interval").orElse(interval);
        nextHeartbeat = Math.min(nextHeartbeat, sentAt.get(heartbeats) + interval);
        lease = answer.number("lease").orElse(lease);
        answer.number("stop-after").ifPresent(millis -> renew(sent + millis));
        answer.all("group-order")
                .forEach(order -> ordersLocally = !order.equals("none") && !order.equals("key"));
        if (number >= pausedUntil) {
            pausedUntil = 0;
        }
        answer.number("saved").ifPresent(saved -> forget(saved, answer.all("keep")));
        answer.all("recall").forEach(this::giveBack);
        answer.all("stop").forEach(this::obeyStop);
        begin();
    }

    private void renew(long until) {
        if (until > agenda.now() && until > deadline) {
            deadline = until;
            margin = random.nextBoolean() ? 0 : lease / 5 - 2 * FaultyBroker.LONGEST_TICK;
        }
    }

    private void forget(long heartbeat, List<String> kept) {
        for (Result result : List.copyOf(results)) {
            if (result.before <= heartbeat && !kept.contains(result.job.name())) {
                results.remove(result);
                if (result.word.equals("done")) {
                    checker.saved(name, result.job);
                }
            }
        }
    }

    private void giveBack(String name) {
        for (LeasedJob job : List.copyOf(waiting)) {
            if (job.name().equals(name)) {
                waiting.remove(job);
                report(job, "return");
            }
        }
    }

    /** The key waits for this handler, so it may take its time. */
    private void obeyStop(String job) {
        giveBack(job);
        Handler handler = handlers.get(job);
        if (handler != null && !handler.stopping) {
            checker.stoppedByBroker(name, handler.job);
            stop(handler, random.nextLong(plan.longestJob()));
        }
    }

    private void publish(String topic, String payload) {
        socket.write(
                new Publish(
                        TopicName.of(topic),
                        payload.getBytes(UTF_8),
                        0,
                        false,
                        false,
                        0,
                        -1,
                        Publish.NO_PROPERTIES));
    }
}
