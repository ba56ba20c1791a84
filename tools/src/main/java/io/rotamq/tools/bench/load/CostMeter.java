package io.rotamq.tools.bench.load;

import io.rotamq.tools.bench.report.Cost;
import java.util.List;

/** Measures what the broker's processes and this one use from its creation on. */
public final class CostMeter {
    private static final List<Long> SELF = List.of(ProcessHandle.current().pid());

    private final List<Long> pids;
    private final ProcessUsage brokerBefore;
    private final ProcessUsage ownBefore = ProcessUsage.of(SELF);

    public CostMeter(List<Long> pids) {
        this.pids = pids;
        brokerBefore = ProcessUsage.of(pids);
    }

    public Cost per(long operations) {
        double scale = operations == 0 ? 0 : 1e6 / operations;
        double own = (ProcessUsage.of(SELF).cpuSeconds() - ownBefore.cpuSeconds()) * scale;
        ProcessUsage broker = ProcessUsage.of(pids);
        boolean hasCpu = !pids.isEmpty() && broker.cpuSeconds() >= brokerBefore.cpuSeconds();
        boolean hasMemory = broker.residentBytes() > 0;
        return new Cost(
                own,
                hasCpu ? (broker.cpuSeconds() - brokerBefore.cpuSeconds()) * scale : null,
                hasMemory ? broker.residentBytes() : null,
                hasMemory ? broker.residentBytes() - brokerBefore.residentBytes() : null);
    }
}
