package io.rotamq.bench.process;

import io.rotamq.testkit.process.Child;
import io.rotamq.tools.client.BrokerAddress;
import java.util.List;

/** Another broker's processes. */
public record Rival(String name, BrokerAddress address, List<Child> processes, boolean isJvm)
        implements Target, AutoCloseable {
    @Override
    public List<Long> pids() {
        return processes.stream().map(Child::pid).toList();
    }

    @Override
    public List<Node> nodes() {
        return List.of();
    }

    @Override
    public void close() {
        processes.forEach(Child::kill);
    }
}
