package io.rotamq.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.process.SlowDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * One node of a {@link TestCluster}, which can end and start again on its data. Its ports change
 * with each start, unless its settings fix them.
 */
public class ClusterNode {
    public final String name;

    /** Its own, which win over the cluster's. */
    public final List<String> settings = new ArrayList<>();

    private final TestCluster owner;
    private final Queue<RawClient> clients = new ConcurrentLinkedQueue<>();
    private volatile boolean hasOwnProcess;
    private volatile @Nullable BrokerProcess process;
    private volatile @Nullable TestBroker broker;
    private volatile @Nullable Admin admin;
    private volatile @Nullable SlowDisk disk;

    protected ClusterNode(TestCluster owner, String name) {
        this.owner = owner;
        this.name = name;
    }

    /** From its next start on it is a process, so that it can be killed and suspended. */
    public ClusterNode inOwnProcess() {
        hasOwnProcess = true;
        return this;
    }

    /** From the next start on, the syncs of its process and of its etcd can be delayed. */
    public synchronized SlowDisk disk() {
        if (disk == null) {
            disk = new SlowDisk(owner.directory.resolve(name + "-syncs"));
            inOwnProcess();
        }
        return disk;
    }

    /** Returns when it listens. These settings win, for this start only. */
    public void start(String... more) {
        startWith(
                Stream.concat(Stream.of(owner.settingsOf(name)), Stream.of(more))
                        .toArray(String[]::new));
    }

    /** The admin port is set first, since other threads use it as soon as the node is running. */
    protected void startWith(String[] all) {
        if (!hasOwnProcess) {
            TestBroker started = TestBroker.durable(owner.data(name), all);
            admin = started.admin();
            broker = started;
            return;
        }
        try {
            List<String> wrapper = disk == null ? List.of() : disk.wrapper();
            BrokerProcess started = BrokerProcess.start(wrapper, owner.data(name), all);
            admin = started.admin();
            process = started;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean isRunning() {
        return process != null || broker != null;
    }

    /** Of a node that runs in this process. */
    public TestBroker broker() {
        TestBroker running = broker;
        assertThat(running).as("%s runs in this process", name).isNotNull();
        return running;
    }

    private BrokerProcess process() {
        BrokerProcess running = process;
        assertThat(running).as("%s runs in its own process", name).isNotNull();
        return running;
    }

    public int port() {
        return hasOwnProcess ? process().port() : broker().port();
    }

    public int webSocketPort() {
        return hasOwnProcess ? process().webSocketPort() : broker().webSocketPort();
    }

    /** Of its own process; 0 if none runs. */
    public long pid() {
        BrokerProcess running = process;
        return running == null ? 0 : running.pid();
    }

    /** Sends SIGKILL, and waits for the end. */
    public void kill() {
        process().kill();
        process = null;
    }

    /** An orderly stop while its clients are connected. A process must exit with 0. */
    public void stop() {
        if (hasOwnProcess) {
            assertThat(process().stop()).as("exit status of %s", name).isZero();
            process = null;
        } else {
            broker().stop();
            broker().close();
            broker = null;
        }
    }

    /** Sends SIGSTOP. */
    public void suspend() {
        process().signal("STOP");
    }

    /** Sends SIGCONT. */
    public void unsuspend() {
        process().signal("CONT");
    }

    /** A connection on which nothing was sent. It is closed with the node. */
    public RawClient open() {
        RawClient client = RawClient.connect(port());
        clients.add(client);
        return client;
    }

    public RawClient client(ConnectPacket connect) {
        RawClient client = open();
        client.connect(connect);
        return client;
    }

    /** An MQTT 5 client with an identifier of its own and a clean start. */
    public RawClient v5() {
        return client(ConnectPacket.v5(Fresh.id()));
    }

    /** The admin port of its last start. Callers share it, and do not close it. */
    public Admin admin() {
        Admin latest = admin;
        assertThat(latest).as("admin port of %s", name).isNotNull();
        return latest;
    }

    /** The cluster as this node sees it. */
    public JsonNode cluster() {
        return JsonMapper.shared().readTree(admin().cluster());
    }

    /** Ends its clients and then the node, if it runs, in the quickest way. */
    public void close() {
        clients.forEach(RawClient::close);
        if (process != null) {
            kill();
        }
        if (broker != null) {
            broker().close();
            broker = null;
        }
        if (admin != null) {
            admin().close();
            admin = null;
        }
    }
}
