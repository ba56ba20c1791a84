package example;

import io.rotamq.worker.Worker;
import io.rotamq.worker.client.HiveMqConnector;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.jdbc.JdbcStore;

import org.jspecify.annotations.NullMarked;

/** Stores each meter's readings once and in order, in rotamq-worker.db. */
@NullMarked
public final class MeterWorker {
    private MeterWorker() {}

    public static void main(String[] args) throws InterruptedException {
        if (args.length != 3 || !args[1].matches("\\d{1,5}")) {
            System.err.println("usage: MeterWorker HOST PORT CLIENT_ID");
            System.exit(2);
        }
        run(args[0], Integer.parseInt(args[1]), args[2]);
    }

    private static void run(String host, int port, String clientId) throws InterruptedException {
        try (var store = JdbcStore.open()) {
            store.execute("CREATE TABLE IF NOT EXISTS reading (device TEXT, value TEXT)");
            var gate = Gate.ordered(store, Bootstrap.startAt(1)).build((event, tx) ->
                    tx.update("INSERT INTO reading VALUES (?, ?)", event.device(), event.text()));
            var worker = Worker.builder(HiveMqConnector.to(host, port), clientId)
                    .subscribe("$share/billing/meters/+")
                    .start(gate);
            Runtime.getRuntime().addShutdownHook(new Thread(worker::close));
            IO.println("Subscribed");
            worker.await();
        }
    }
}
