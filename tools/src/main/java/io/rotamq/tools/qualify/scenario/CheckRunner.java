package io.rotamq.tools.qualify.scenario;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.rotamq.tools.qualify.report.Capabilities;
import io.rotamq.tools.qualify.report.CheckResult;
import io.rotamq.tools.qualify.report.Finding;
import io.rotamq.tools.qualify.report.PacketLog;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs checks one after another on the calling thread, and owns their network thread. */
public final class CheckRunner implements AutoCloseable {
    private final EventLoopGroup network =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final RunSettings settings;
    private final PacketLog log;
    private Capabilities capabilities = new Capabilities(false, false, false, false, 0);
    private int scenarios;

    /** A runner that adds all packets to this log. */
    public CheckRunner(RunSettings settings, PacketLog log) {
        this.settings = settings;
        this.log = log;
    }

    /**
     * Connects once to learn what the broker offers; call it before the first check.
     *
     * @throws CheckEndedException if the broker does not accept an MQTT 5 connection
     */
    public Capabilities probe() {
        Scenario scenario = scenario("probe");
        try {
            capabilities = Capabilities.of(scenario.client("probe").open(true));
            return capabilities;
        } finally {
            scenario.cleanUp();
        }
    }

    /** Runs a check and cleans up after it, whatever its outcome. */
    public CheckResult run(Check check) {
        Scenario scenario = scenario(check.id());
        Finding finding;
        List<String> cleanupFailures;
        try {
            finding = check.body().apply(scenario);
        } catch (CheckEndedException e) {
            finding = e.finding();
        } finally {
            cleanupFailures = scenario.cleanUp();
        }
        return scenario.result(check, finding, cleanupFailures);
    }

    @Override
    public void close() {
        network.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private Scenario scenario(String id) {
        return new Scenario(id, scenarios++, settings, capabilities, network, log);
    }
}
