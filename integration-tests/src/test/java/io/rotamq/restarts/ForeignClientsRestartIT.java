package io.rotamq.restarts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.clients.ForeignClient;
import io.rotamq.clients.HiveMq5;
import io.rotamq.clients.Inbox;
import io.rotamq.clients.Inbox.Delivery;
import io.rotamq.clients.Kind;
import io.rotamq.testkit.Await;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Clients that other people wrote, and a broker that restarts under them. */
class ForeignClientsRestartIT extends Restarted {
    private static final int LOAD = 1_500;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private ForeignClient connect(Kind kind) {
        return kind.resume(port(), kind.name());
    }

    private void subscribe(Kind kind, ForeignClient client) {
        client.subscribe(topic + "/" + kind + "/plain", 2);
        client.subscribe("$share/" + kind + "/" + topic + "/" + kind + "/shared", 2);
    }

    private void publishToAll(ForeignClient publisher, String payload, int qos) {
        for (Kind kind : Kind.values()) {
            publisher.publish(topic + "/" + kind + "/plain", payload, qos);
            publisher.publish(topic + "/" + kind + "/shared", payload, qos);
        }
    }

    /** What waited before the restart, and what is published before anybody is back. */
    @ParameterizedTest
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void everyClientGetsWhatWaitedForItInOrderAndOnce(Ending ending) {
        start(ending);
        for (Kind kind : Kind.values()) {
            try (ForeignClient client = connect(kind)) {
                subscribe(kind, client);
            }
        }
        try (ForeignClient publisher = Kind.PAHO_3.resume(port(), "paho")) {
            range("p", 1, 3).forEach(each -> publishToAll(publisher, each, 2));
        }
        restart();
        try (ForeignClient publisher = HiveMq5.resume(port(), "publisher")) {
            range("p", 4, 6).forEach(each -> publishToAll(publisher, each, 1));
        }
        Map<Kind, ForeignClient> clients = new EnumMap<>(Kind.class);
        for (Kind kind : Kind.values()) {
            ForeignClient client = connect(kind);
            clients.put(kind, client);
            if (kind.subscribesAnew()) {
                subscribe(kind, client);
            }
        }
        clients.values().forEach(client -> client.inbox().await(12));
        Await.elapsed(Duration.ofMillis(500)); // for what must not come
        clients.forEach((kind, client) -> {
            for (String name : List.of("/plain", "/shared")) {
                String itsTopic = topic + "/" + kind + name;
                assertThat(payloads(client.inbox(), itsTopic, 2))
                        .as(itsTopic)
                        .isEqualTo(range("p", 1, 3));
                assertThat(payloads(client.inbox(), itsTopic, 1))
                        .as(itsTopic)
                        .isEqualTo(range("p", 4, 6));
            }
            client.close();
        });
    }

    /** Of one QoS: some clients show a QoS 2 message only when it is released. */
    private static List<String> payloads(Inbox inbox, String name, int qos) {
        return inbox.all().stream()
                .filter(each -> each.topic().equals(name) && each.qos() == qos)
                .map(Delivery::payload)
                .toList();
    }

    /** A replaced pool, with several kinds of clients. */
    @Test
    @Tag("full") // SharingRestartIT covers this with raw clients
    void aNewPoolOfOtherClientsGetsWhatTheOldOneLeftBehind() {
        start(Ending.KILLED);
        for (Kind kind : List.of(Kind.PAHO_5, Kind.PAHO_3, Kind.MOSQUITTO_5)) {
            try (ForeignClient old = connect(kind)) {
                old.subscribe(group, 1);
            }
        }
        publish(range("p", 1, 100), 1);
        restart();
        try (ForeignClient one = Kind.HIVEMQ_5.connect(broker());
                ForeignClient two = Kind.HIVEMQ_3.connect(broker())) {
            one.subscribe(group, 1);
            two.subscribe(group, 1);
            List<String> later = range("p", 101, 120);
            publish(later, 1);
            Inbox.awaitTotal(120, List.of(one.inbox(), two.inbox()));
            Await.elapsed(Duration.ofMillis(300));
            assertThat(Stream.of(one, two).flatMap(each -> each.inbox().payloads().stream()))
                    .containsExactlyInAnyOrderElementsOf(range("p", 1, 120));
        }
    }

    /** They connect again by themselves, and go on with what was under way. */
    @ParameterizedTest
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void clientsThatReconnectMissNothingAndGetQos2Once(Ending ending) throws IOException {
        start(ending, "mqtt.port=" + FreePort.take(), "session.max-queued-messages=10000");
        List<ForeignClient> readers = new ArrayList<>();
        for (Kind kind : reconnecting(ending)) {
            ForeignClient reader = connect(kind);
            reader.subscribe(topic + "/+", 2);
            readers.add(reader);
        }
        List<ForeignClient> workers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            HiveMq5 worker = HiveMq5.resume(port(), "worker" + i);
            worker.subscribe("$share/g/" + topic + "/+", 2);
            workers.add(worker);
        }
        HiveMq5 publisher = HiveMq5.resume(port(), "publisher");
        List<CompletableFuture<?>> acknowledged = new ArrayList<>();
        for (int i = 1; i <= LOAD; i++) {
            int qos = 1 + i % 2;
            acknowledged.add(publisher.publishing(topic + "/" + qos, qos + " " + i, qos));
        }
        await().atMost(PATIENCE).until(() -> readers.getFirst().inbox().size() > LOAD / 3);
        restart();
        CompletableFuture.allOf(acknowledged.toArray(CompletableFuture<?>[]::new))
                .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
        readers.forEach(reader -> hasAll(List.of(reader)));
        hasAll(workers);
        Await.elapsed(Duration.ofMillis(500)); // for what must not come
        readers.forEach(reader -> hasQos2Once(List.of(reader)));
        readers.forEach(ForeignClientsRestartIT::isInOrder);
        hasQos2Once(workers);
        Stream.of(readers, workers, List.of(publisher))
                .flatMap(List::stream)
                .forEach(ForeignClient::close);
    }

    /**
     * Not a mosquitto_sub that is told of the end: at a DISCONNECT of version 5 it quits, and with
     * it goes what it had of QoS 2 and had not shown.
     */
    private static List<Kind> reconnecting(Ending ending) {
        List<Kind> kinds = List.of(Kind.HIVEMQ_5, Kind.HIVEMQ_3, Kind.MOSQUITTO_3);
        return ending == Ending.KILLED
                ? Stream.concat(kinds.stream(), Stream.of(Kind.MOSQUITTO_5)).toList()
                : kinds;
    }

    private static List<String> together(List<ForeignClient> clients) {
        return clients.stream().flatMap(each -> each.inbox().payloads().stream()).toList();
    }

    /** With who misses it. */
    private static List<String> missing(List<ForeignClient> clients) {
        Set<String> there = Set.copyOf(together(clients));
        return IntStream.rangeClosed(1, LOAD)
                .mapToObj(i -> 1 + i % 2 + " " + i)
                .filter(each -> !there.contains(each))
                .map(each -> clients + " " + each)
                .toList();
    }

    private static void hasAll(List<ForeignClient> clients) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(missing(clients)).isEmpty());
    }

    private static void hasQos2Once(List<ForeignClient> clients) {
        assertThat(together(clients).stream().filter(each -> each.startsWith("2 ")))
                .doesNotHaveDuplicates();
    }

    /** By topic, what comes for the first time. */
    private static void isInOrder(ForeignClient client) {
        for (String qos : List.of("1 ", "2 ")) {
            assertThat(
                            client.inbox().payloads().stream()
                                    .filter(each -> each.startsWith(qos))
                                    .distinct()
                                    .map(each -> Integer.valueOf(each.substring(2))))
                    .isSorted();
        }
    }
}
