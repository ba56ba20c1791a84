package io.rotamq.bench.table.cluster;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Column;
import io.rotamq.bench.measure.Comparison;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Cluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** One share group with its members on the publishers' node, on the others, and on all. */
public final class ClusterTable implements Table {
    @Override
    public void measure(Harness harness) throws IOException {
        List<Cluster> clusters = new ArrayList<>();
        for (Build build : harness.builds()) {
            clusters.add(build.clusterFromFolder("cluster.replicas=1"));
            clusters.getLast()
                    .nodes()
                    .getFirst()
                    .request(
                            "PUT",
                            "/api/v1/sharing/rules",
                            "{\"share\": \"keyed\", \"strategy\": \"key_shared\", \"key\":"
                                    + " \"topic\"}");
        }
        Comparison table =
                new Comparison(
                        harness,
                        Column.RATE,
                        Column.CPU,
                        Column.JIT,
                        Column.WAKE_UPS,
                        Column.ACK_P50,
                        Column.ACK_P99);

        String share = "share --subscribers 6";
        // Remote comes first, so that the long warm-up reaches all nodes.
        table.add("Remote", clusters, share + " --subscribe-at N2,N3");
        table.add("Local", clusters, share);
        table.add("Two per node", clusters, share + " --subscribe-at N1,N2,N3");
        table.add("Remote, paced", clusters, share + " --subscribe-at N2,N3 --rate 5000");
        table.add("Local, paced", clusters, share + " --rate 5000");
        for (int keys : List.of(8, 800)) {
            table.add(
                    "Two per node, `key_shared`, " + keys + " keys",
                    clusters,
                    "keyed --share keyed --rate 0 --max-delay 0 --subscribers 6 --subscribe-at"
                            + " N1,N2,N3 --keys "
                            + keys);
        }
    }
}
