package io.rotamq.core.cluster.simulation;

import io.rotamq.core.cluster.SimNetwork;
import io.rotamq.core.cluster.SimRegistries;
import io.rotamq.core.cluster.registry.RecordFields;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Several machines, the network between them, the registry, and the connections of clients. Nothing
 * happens by itself: each step does one of the things that could happen now. One thread.
 */
final class World {
    private static final String[] NAMES = {"n1", "n2", "n3", "n4"};

    /** Longest time that something is on its way while all are prompt, in milliseconds. */
    private static final long PROMPT = 150;

    final Plan plan;
    final Random random;
    final SimRegistries registries;
    final SimNetwork network;
    final List<SimConnection> connections = new ArrayList<>();
    final List<NodeObserver> observers = new ArrayList<>();
    private final List<Host> hosts;
    private final @Nullable List<String> log;
    private long now;
    private long late;
    private long processes;
    private long revision;

    World(Plan plan, @Nullable List<String> log) {
        this.plan = plan;
        this.log = log;
        this.random = new Random(plan.seed());
        this.registries = new SimRegistries(plan.seed() + 1);
        this.network = new SimNetwork(new Random(plan.seed() + 2), plan.capacity());
        registries.observe(change -> log(() -> "registry: " + Trace.of(change)));
        registries.observe(change -> {
            if (change instanceof Registry.Change.Written(var entry)) {
                revision = entry.revision();
            }
        });
        boolean skewed = random.nextInt(3) == 0;
        List<Host> created = new ArrayList<>();
        for (int i = 0; i < plan.nodes(); i++) {
            long skew = skewed ? random.nextInt(4_000) : 0;
            created.add(new Host(this, NAMES[i], skew));
        }
        hosts = List.copyOf(created);
        hosts.forEach(this::start);
    }

    long now() {
        return now;
    }

    /** The revision of the registry's latest write. */
    long revision() {
        return revision;
    }

    /** By how much the clocks of machines differ. */
    long skew() {
        LongSummaryStatistics skews =
                hosts.stream().mapToLong(host -> host.skew).summaryStatistics();
        return skews.getMax() - skews.getMin();
    }

    void log(Supplier<String> line) {
        if (log != null) {
            log.add(now + " " + line.get());
        }
    }

    void start(Host host) {
        log(() -> "start " + host);
        host.start(++processes);
    }

    /** The node that owns a session by the registry's word; null for none. */
    @Nullable String owner(String clientId) {
        String record = registries.value(new RegistryKey.OfOwner(clientId).text());
        return record == null ? null : RecordFields.parse(record).text("node");
    }

    List<Host> hosts() {
        return hosts;
    }

    Host host(int index) {
        return hosts.get(index);
    }

    <T> T pick(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    /** Does one thing that can be done without a client; false if there is none. */
    boolean step() {
        int first = random.nextInt(5);
        for (int i = 0; i < 5; i++) {
            if (step((first + i) % 5)) {
                return true;
            }
        }
        return false;
    }

    private boolean step(int kind) {
        return switch (kind) {
            case 0 -> network.step();
            case 1 -> registries.step();
            case 2 -> anyHost(Host::store);
            case 3 -> anyHost(Host::runShard);
            default -> deliverInput();
        };
    }

    private interface Action {
        boolean act(Host host);
    }

    private boolean anyHost(Action action) {
        int first = random.nextInt(hosts.size());
        for (int i = 0; i < hosts.size(); i++) {
            if (action.act(host((first + i) % hosts.size()))) {
                return true;
            }
        }
        return false;
    }

    private boolean deliverInput() {
        int count = connections.size();
        int first = count == 0 ? 0 : random.nextInt(count);
        for (int i = 0; i < count; i++) {
            SimConnection connection = connections.get((first + i) % count);
            if (connection.hasInput()) {
                connection.deliverInput();
                return true;
            }
        }
        connections.removeIf(SimConnection::isOver);
        return false;
    }

    /** All that can happen without time passing and without the clients. */
    void drain() {
        for (int i = 0; step(); i++) {
            if (i > 300_000) {
                throw new AssertionError("it never settles");
            }
        }
        late = 0;
    }

    /** Time passes, and what is due happens. */
    void pass(long millis) {
        late += millis;
        if (plan.prompt() && late > PROMPT) {
            drain();
        }
        observers.forEach(NodeObserver::beforeTimePasses);
        now += millis;
        registries.advance(millis);
        hosts.forEach(Host::tick);
    }

    long dropped(DropReason reason) {
        return hosts.stream().mapToLong(host -> host.dropped(reason)).sum();
    }

    long total(Counter counter) {
        return hosts.stream().mapToLong(host -> host.total(counter)).sum();
    }
}
