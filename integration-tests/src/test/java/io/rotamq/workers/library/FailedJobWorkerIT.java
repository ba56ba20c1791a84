package io.rotamq.workers.library;

import static io.rotamq.worker.testkit.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.worker.FailurePolicy;
import io.rotamq.worker.GroupOptions;
import io.rotamq.worker.Worker;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.store.MemoryStore;
import io.rotamq.worker.store.Transaction;
import io.rotamq.worker.testkit.Adapter;
import io.rotamq.workers.trial.TrialBrokers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The library follows a job that fails: its error, its successor and its redrive. */
class FailedJobWorkerIT {
    private final List<Message> seen = new CopyOnWriteArrayList<>();
    private final Gate<Transaction> gate =
            Gate.streamPosition(new MemoryStore())
                    .build((event, _) -> {
                        seen.add(event.message());
                        if (seen.size() == 1) {
                            throw new IOException(
                                    "no such\nmeter \uffff\ud83d\ude00" + "é".repeat(70_000));
                        }
                    });

    @ParameterizedTest
    @EnumSource
    void sendsTheErrorAndOffersWhatTheBrokerKnowsOfAJob(Adapter adapter, @TempDir Path directory) {
        try (TrialBrokers brokers =
                        TrialBrokers.standalone(directory, "mqtt.control-characters=refuse");
                Admin admin = brokers.broker().admin()) {
            String filter = brokers.declare("jobs", "--max-attempts=1");
            Instant before = Instant.now().minusSeconds(60);
            RawClient meter = brokers.broker().client(ConnectPacket.v5("meter-7"));
            meter.publish(PublishPacket.of("jobs/a", "1").user("publisher", "mine").qos(1, 1));
            meter.publish("jobs/a", "2", 1);
            try (Worker _ =
                    Worker.builder(adapter.to(brokers.broker().port()), "worker")
                            .subscribe(filter, GroupOptions.DEFAULT.withJobDetails())
                            .onHandlerFailure(1, FailurePolicy.REDELIVER)
                            .start(gate)) {
                eventually(() -> assertThat(seen).hasSize(2));
                assertThat(
                                Cli.output(
                                        "groups",
                                        "dead-letters",
                                        filter,
                                        "--json",
                                        "--admin",
                                        admin.url()))
                        .contains("IOException: no such", "ééé");
                Cli.output(
                        "groups", "dead-letters", filter, "--redrive=all", "--admin", admin.url());
                eventually(() -> assertThat(seen).hasSize(3));
            }
            Message failed = seen.getFirst();
            assertThat(seen).extracting(Message::text).containsExactly("1", "2", "1");
            assertThat(seen).extracting(Message::isRedriven).containsExactly(false, false, true);
            assertThat(failed.publisher()).contains("meter-7");
            assertThat(failed.time().orElseThrow()).isAfter(before);
            assertThat(failed.afterDeadLetter()).isEmpty();
            assertThat(seen.get(1).afterDeadLetter()).isPresent().isEqualTo(failed.jobId());
            assertThat(seen.getLast().jobId()).isEqualTo(failed.jobId());
            assertThat(seen.getLast().time()).isEqualTo(failed.time());
        }
    }
}
