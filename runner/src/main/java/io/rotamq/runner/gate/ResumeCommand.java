package io.rotamq.runner.gate;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.gate.Outcome;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code rotamq gate resume}. It changes the checkpoint; the workers apply the parked records. */
@Command(
        name = "resume",
        description = "Let a stopped device continue. A running worker applies its parked records.")
final class ResumeCommand extends AbstractStoreCommand {
    @Parameters(paramLabel = "DEVICE", description = "The device, as listed.")
    private String device = "";

    @Option(
            names = "--generation",
            paramLabel = "N",
            description = "Needed if several generations of the device are stopped.")
    private @Nullable Long generation;

    @Option(
            names = "--next",
            paramLabel = "SEQUENCE",
            description = "Give up the records before this one, also parked ones.")
    private @Nullable Long next;

    @Override
    void run(JdbcStore store) {
        Checkpoint stopped = find(store);
        DeviceKey key = stopped.key();
        if (next == null && stopped.next() == Checkpoint.UNKNOWN) {
            throw new IllegalArgumentException(
                    key + " has no first sequence number: give it with --next");
        }
        Gate<?> gate =
                Gate.ordered(store, unknown -> OptionalLong.empty())
                        .build((event, tx) -> {
                            throw new IllegalStateException("only workers apply records");
                        });
        long from = next != null ? next : stopped.next();
        long firstParked = firstParked(store, key);
        if (next != null) {
            gate.resume(key, from);
        } else {
            gate.resume(key);
        }
        long deleted = gate.count(Outcome.STALE);
        print(
                "Resumed "
                        + key
                        + " at record "
                        + from
                        + (deleted > 0 ? "; parked records given up: " + deleted : "")
                        + ".");
        if (firstParked > from) {
            warn(
                    "records "
                            + from
                            + " to "
                            + (firstParked - 1)
                            + " are still missing. If they do not come, the device stops again;"
                            + " --next "
                            + firstParked
                            + " gives them up");
        }
    }

    /** With --next, a device that waits at a gap is accepted before its timeout. */
    private Checkpoint find(JdbcStore store) {
        List<Checkpoint> known =
                store.checkpoints(device).stream()
                        .filter(c ->
                                generation == null
                                        ? c.key().generation() >= 0
                                        : c.key().generation() == generation)
                        .toList();
        if (known.isEmpty()) {
            throw new IllegalArgumentException(
                    "the store has no device '"
                            + device
                            + "'"
                            + (generation == null ? "" : " with generation " + generation)
                            + " (see rotamq gate list)");
        }
        List<Checkpoint> waiting =
                known.stream()
                        .filter(c -> c.stopReason() != null || (next != null && c.parked() > 0))
                        .toList();
        if (waiting.isEmpty()) {
            throw new IllegalArgumentException("'" + device + "' is not stopped");
        }
        if (waiting.size() > 1) {
            throw new IllegalArgumentException(
                    "choose one with --generation: "
                            + waiting.stream().map(c -> c.key().generation()).toList());
        }
        return waiting.get(0);
    }

    private static long firstParked(JdbcStore store, DeviceKey key) {
        try (Lease<?> lease = store.acquire(List.of(key))) {
            return lease.checkpoint(key).parked() > 0 ? lease.firstParked(key) : Checkpoint.UNKNOWN;
        }
    }
}
