package io.rotamq.bench.table;

import io.rotamq.bench.measure.Column;
import io.rotamq.bench.measure.Comparison;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Target;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.util.List;

/** Messages and full handshakes over TLS 1.3 with a P-256 certificate, beside Mosquitto. */
final class TlsTable implements Table {
    @Override
    public void measure(Harness harness) throws IOException {
        harness.spawn(
                        "openssl",
                        Commands.words(
                                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256"
                                    + " -nodes -days 2 -subj /CN=bench -addext"
                                    + " subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem"))
                .awaitExit();
        List<Target> brokers =
                harness.nodePerBuild(
                        "tls.enabled=true",
                        "tls.port=0",
                        "tls.certificate=cert.pem",
                        "tls.private-key=key.pem");
        if (harness.wantsRivals()) {
            brokers.add(harness.rivals().mosquitto("certfile cert.pem", "keyfile key.pem"));
        }
        String tls = " --ca-file " + harness.directory().resolve("cert.pem");
        Comparison table = new Comparison(harness, Column.RATE, Column.CPU, Column.CLIENT_CPU);
        table.add("Shared QoS 1", brokers, "share" + tls);
        table.add(
                "Handshakes",
                brokers,
                "conn --concurrency 50 --connections " + harness.scaled(2_000) + tls);
    }
}
