package io.rotamq.bench.table;

import io.rotamq.bench.measure.Table;
import io.rotamq.bench.table.cluster.AdoptionTable;
import io.rotamq.bench.table.cluster.ClusterTable;
import io.rotamq.bench.table.cluster.NodeFailureTable;
import io.rotamq.bench.table.cluster.ReplicatedSessionsTable;
import io.rotamq.bench.table.cluster.SubscriptionsTable;
import io.rotamq.bench.table.stream.BacklogTable;
import io.rotamq.bench.table.stream.FailoverTable;
import io.rotamq.bench.table.stream.PartitionsTable;
import io.rotamq.bench.table.stream.ReplicatedFleetTable;
import io.rotamq.bench.table.stream.ReplicatedStreamsTable;
import io.rotamq.bench.table.stream.RunnerTable;
import io.rotamq.bench.table.stream.SettlementTable;
import io.rotamq.bench.table.stream.SlowMemberTable;
import io.rotamq.bench.table.stream.StreamsTable;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/** The tables by name, in the order in which they run. */
final class Tables implements Iterable<String> {
    private final Map<String, Table> tables = new LinkedHashMap<>();

    Tables() {
        tables.put("fleet", new FleetTable());
        tables.put("speed", new SpeedTable());
        tables.put("tls", new TlsTable());
        tables.put("connections", new ConnectionsTable());
        tables.put("limits", AccessTables::limits);
        tables.put("logins", AccessTables::logins);
        tables.put("clean", new CleanSessionsTable());
        tables.put("strategies", new StrategiesTable());
        tables.put("trace", new TraceTable());
        tables.put("persistent", new PersistentSessionsTable());
        tables.put("recovery", new RecoveryTable());
        tables.put("paging", new PagingTable());
        tables.put("streams", new StreamsTable());
        tables.put("backlog", new BacklogTable());
        tables.put("slow-member", new SlowMemberTable());
        tables.put("settlement", new SettlementTable());
        tables.put("runner", new RunnerTable());
        tables.put("cluster", new ClusterTable());
        tables.put("node-failure", new NodeFailureTable());
        tables.put("subscriptions", new SubscriptionsTable());
        tables.put("replicated-fleet", new ReplicatedFleetTable());
        tables.put("replicated-streams", new ReplicatedStreamsTable());
        tables.put("failover", new FailoverTable());
        tables.put("partitions", new PartitionsTable());
        tables.put("replicated-sessions", new ReplicatedSessionsTable());
        tables.put("dashboard", DashboardTables::cost);
        tables.put("dashboard-views", DashboardTables::views);
        tables.put("adoption", new AdoptionTable());
        tables.put("store", ComponentTables::store);
        tables.put("large-store", ComponentTables::largeStore);
        tables.put("link", ComponentTables::link);
        tables.put("micro", ComponentTables::micro);
    }

    Table named(String name) {
        Table table = tables.get(name);
        if (table == null) {
            throw new IllegalArgumentException("there is no table '" + name + "'");
        }
        return table;
    }

    @Override
    public Iterator<String> iterator() {
        return tables.keySet().iterator();
    }
}
