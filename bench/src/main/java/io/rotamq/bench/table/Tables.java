package io.rotamq.bench.table;

import io.rotamq.bench.measure.Plan;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.table.bridge.BridgeTables;
import io.rotamq.bench.table.cluster.AdoptionTable;
import io.rotamq.bench.table.cluster.ClusterStartTable;
import io.rotamq.bench.table.cluster.ClusterTable;
import io.rotamq.bench.table.cluster.NodeFailureTable;
import io.rotamq.bench.table.cluster.ReplicatedSessionsTable;
import io.rotamq.bench.table.cluster.SubackTable;
import io.rotamq.bench.table.cluster.SubscriptionsTable;
import io.rotamq.bench.table.database.DatabaseTable;
import io.rotamq.bench.table.jobs.FailingJobTables;
import io.rotamq.bench.table.jobs.FailingPoolTable;
import io.rotamq.bench.table.jobs.JobQueuesTable;
import io.rotamq.bench.table.jobs.NewestOnlyTable;
import io.rotamq.bench.table.reconnect.ReconnectTable;
import io.rotamq.bench.table.slow.DrainTable;
import io.rotamq.bench.table.slow.NodeChangesTable;
import io.rotamq.bench.table.slow.SlowDisksTable;
import io.rotamq.bench.table.slow.SlowLeaderTable;
import io.rotamq.bench.table.stream.ApplyTable;
import io.rotamq.bench.table.stream.BacklogTable;
import io.rotamq.bench.table.stream.ChangeTable;
import io.rotamq.bench.table.stream.DelayedTable;
import io.rotamq.bench.table.stream.DurableTable;
import io.rotamq.bench.table.stream.FailoverTable;
import io.rotamq.bench.table.stream.GateTables;
import io.rotamq.bench.table.stream.GrowTable;
import io.rotamq.bench.table.stream.IdleClusterTable;
import io.rotamq.bench.table.stream.KafkaOutputTable;
import io.rotamq.bench.table.stream.LargeJobsTable;
import io.rotamq.bench.table.stream.MakeDurableTable;
import io.rotamq.bench.table.stream.PartitionsTable;
import io.rotamq.bench.table.stream.PoolRateTable;
import io.rotamq.bench.table.stream.PoolTables;
import io.rotamq.bench.table.stream.ReplicatedFleetTable;
import io.rotamq.bench.table.stream.RetentionTables;
import io.rotamq.bench.table.stream.RunnerCostTable;
import io.rotamq.bench.table.stream.RunnerTable;
import io.rotamq.bench.table.stream.SettlementTable;
import io.rotamq.bench.table.stream.SlowMemberTable;
import io.rotamq.bench.table.stream.WorkerFailoverTable;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The tables by name, each with the plan that it needs to measure warm JVMs. */
final class Tables implements Iterable<String> {
    private static final Plan USUAL = Plan.of(15, 3);

    record Entry(String name, Table table, Plan plan) {}

    private final Map<String, Entry> tables = new LinkedHashMap<>();
    private final List<String> manual;

    Tables() {
        add("replicated-fleet", new ReplicatedFleetTable(), Plan.of(15, 5));
        add("fleet", new FleetTable(), Plan.of(15, 5));
        add(
                "clean",
                new CleanSessionsTable(),
                Plan.of(21, 2).withRows("^Shared QoS [12](, 16 KiB)?$"));
        add(
                "durable",
                new DurableTable(),
                Plan.of(21, 2).withRows("^(Stream|Persistent|Three replicas, 8)"));
        add("cluster", new ClusterTable(), Plan.of(36, 2).withRows("^(Remote|Local)$|800 keys"));
        add("paging", new PagingTable(), USUAL.withRows("small"));
        add("runner", new RunnerTable(), Plan.of(15, 2));
        add("job-queues", new JobQueuesTable(), USUAL);
        add("pool-wait", PoolTables::waits, new Plan(15, 1, 120, USUAL.rows()));
        add("pool-backlog", PoolTables::backlogs, USUAL);
        add("pool-rate", new PoolRateTable(), Plan.of(21, 3).withRows("^(?!Ten million)"));
        add("failover", new FailoverTable(), Plan.of(9, 2));
        add("reconnect", new ReconnectTable(), new Plan(0, 1, 240, USUAL.rows()));
        add("slow-leader", new SlowLeaderTable(), new Plan(10, 1, 30, USUAL.rows()));
        add("drain", new DrainTable(), new Plan(10, 1, 60, USUAL.rows()));
        manual = List.copyOf(tables.keySet());
        addOthers();
    }

    private void addOthers() {
        add("slow-disks", new SlowDisksTable(), new Plan(0, 1, 1, USUAL.rows()));
        add("node-changes", new NodeChangesTable(), new Plan(10, 1, 1, USUAL.rows()));
        add("worker-failover", new WorkerFailoverTable(), USUAL);
        add("speed", new SpeedTable(), USUAL);
        add("warm-up", new WarmUpTable(), Plan.of(21, 4));
        add("idle-cluster", new IdleClusterTable(), Plan.of(90, 5));
        add("tls", new TlsTable(), USUAL);
        add("connections", new ConnectionsTable(), USUAL);
        add("limits", AccessTables::limits, USUAL);
        add("logins", AccessTables::logins, USUAL);
        add("users", new UsersTable(), USUAL);
        add("strategies", new StrategiesTable(), USUAL);
        add("trace", new TraceTable(), USUAL);
        add("persistent", new PersistentSessionsTable(), USUAL);
        add("recovery", OfflineSessionTables::recovery, USUAL);
        add("offline-sessions", OfflineSessionTables::heap, USUAL);
        add("streams", new DurableTable(), USUAL.withRows("^(?!Three replicas)"));
        add("backlog", new BacklogTable(), USUAL);
        add("keep", RetentionTables::keep, Plan.of(15, 6));
        add("outcomes", RetentionTables::outcomes, USUAL);
        add("large-jobs", new LargeJobsTable(), Plan.of(15, 12));
        add("purge", RetentionTables::purge, USUAL);
        add("parked-jobs", FailingJobTables::parked, USUAL);
        add("outage", FailingJobTables::outage, USUAL);
        add("newest-only", new NewestOnlyTable(), USUAL);
        add("worker-churn", FailingJobTables::churn, USUAL);
        add("failing-pool", new FailingPoolTable(), new Plan(20, 1, 40, USUAL.rows()));
        add("healthy-pool", FailingJobTables::healthy, new Plan(30, 7, 4, USUAL.rows()));
        add("gate", GateTables::cpu, Plan.of(12, 6));
        add("gate-keys", GateTables::keys, USUAL);
        add("delayed", new DelayedTable(), USUAL);
        add("kafka-output", new KafkaOutputTable(), USUAL);
        add("make-durable", new MakeDurableTable(), USUAL);
        add("change", new ChangeTable(), USUAL);
        add("apply", new ApplyTable(), USUAL);
        add("database", new DatabaseTable(), USUAL);
        add("slow-member", new SlowMemberTable(), USUAL);
        add("settlement", new SettlementTable(), USUAL);
        add("runner-cost", new RunnerCostTable(), Plan.of(20, 2));
        add("node-failure", new NodeFailureTable(), USUAL);
        add("suback", new SubackTable(), USUAL);
        add("subscriptions", new SubscriptionsTable(), USUAL);
        add("partitions", new PartitionsTable(), USUAL);
        add("replicated-sessions", new ReplicatedSessionsTable(), USUAL);
        add("dashboard", DashboardTables::cost, USUAL);
        add("dashboard-views", DashboardTables::views, USUAL);
        add("dashboard-large", DashboardTables::large, USUAL);
        add("adoption", new AdoptionTable(), USUAL);
        add("cluster-start", new ClusterStartTable(), USUAL);
        add("grow", new GrowTable(), USUAL.withRows("^2,000"));
        add("bridge", BridgeTables::rate, USUAL);
        add("bridge-queue", BridgeTables::queue, USUAL);
        add("store", ComponentTables::store, USUAL);
        add("link", ComponentTables::link, USUAL);
    }

    private void add(String name, Table table, Plan plan) {
        tables.put(name, new Entry(name, table, plan));
    }

    /** The tables of the manual, in the order of its page. */
    List<String> manual() {
        return manual;
    }

    Entry named(String name) {
        Entry entry = tables.get(name);
        if (entry == null) {
            throw new IllegalArgumentException("there is no table '" + name + "'");
        }
        return entry;
    }

    @Override
    public Iterator<String> iterator() {
        return tables.keySet().iterator();
    }
}
