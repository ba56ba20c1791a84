package io.rotamq.gate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.Type;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.GapProcedure;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.store.MemoryStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The stream's gate and the Java library's accept the same of shuffled, repeated, missing and
 * rebooted records. Gaps end at the same points: by the library's timeout, and by the stream's skip
 * or a new generation.
 */
class JavaGateAgreementIT {
    private static final int SEEDS = Boolean.getBoolean("rotamq.full") ? 300 : 20;
    private static final int DEVICES = 3;
    private static final Duration TIMEOUT = Duration.ofHours(1);

    /** Payloads by device and generation, which is how each payload begins. */
    private final Map<String, List<String>> byLibrary = new TreeMap<>();

    /** The library's gate for one device, with a clock of its own. */
    private final class Reference {
        private final Set<Long> generations = new HashSet<>();
        private Instant now = Instant.EPOCH.plus(TIMEOUT);
        private int accepted;
        private final Gate<?> gate =
                Gate.ordered(new MemoryStore(), Bootstrap.startAt(1))
                        .clock(() -> now)
                        .onGap(TIMEOUT, GapProcedure.reset())
                        .build((event, _) -> {
                            accepted++;
                            add(byLibrary, event.text());
                        });

        void offer(Event event) {
            boolean waits = generations.add(event.generation());
            while (waits) {
                waits = timeOut();
            }
            gate.offer(event);
        }

        /** Whether that released anything. */
        boolean timeOut() {
            int before = accepted;
            now = now.plus(TIMEOUT);
            gate.sweep();
            return accepted > before;
        }
    }

    @Test
    void bothAcceptTheSameRecordsInTheSameOrder(@TempDir Path data) {
        try (TestBroker broker = TestBroker.durable(data, "admin.enabled=true", "admin.port=0");
                Admin admin = broker.admin();
                RawClient device = broker.v5()) {
            streams(
                    admin,
                    "create meters --topic meters/# --key topic-level:2 --partitions 3 --sequence"
                        + " user-property:sequence --sequence-generation user-property:generation"
                        + " --sequence-first 1 --gap-timeout 1h");
            for (int seed = 0; seed < SEEDS; seed++) {
                play(seed, device, admin);
            }

            Map<String, List<String>> byStream = new TreeMap<>();
            payloads(streams(admin, "read meters --json")).forEach(each -> add(byStream, each));
            assertThat(byStream.keySet()).isEqualTo(byLibrary.keySet());
            byLibrary.forEach((source, accepted) ->
                    assertThat(byStream.get(source)).as(source).isEqualTo(accepted));
            JsonNode figures = json(streams(admin, "show meters --json")).path("gate");
            assertThat(List.of("repeats", "early", "late", "conflicts", "gaps"))
                    .as("each case occurs")
                    .allMatch(name -> figures.path(name).asLong() > 0);
        }
    }

    private void play(int seed, RawClient device, Admin admin) {
        Random random = new Random(seed);
        Map<String, Reference> references = new TreeMap<>();
        List<Event> events = events(seed, random);
        for (int from = 0; from < events.size(); from += 60) {
            List<Event> part = events.subList(from, Math.min(events.size(), from + 60));
            for (int i = 0; i < part.size(); i++) {
                Event event = part.get(i);
                references.computeIfAbsent(event.device(), _ -> new Reference()).offer(event);
                device.send(
                        PublishPacket.of("meters/" + event.device(), event.text())
                                .qos(1, i + 1)
                                .user("sequence", Long.toString(event.sequence()))
                                .user("generation", Long.toString(event.generation())));
            }
            part.forEach(_ -> assertThat(device.expect(Type.PUBACK).code()).isZero());
            if (random.nextBoolean()) {
                references.values().forEach(Reference::timeOut);
                json(admin.streams("GET", "/meters/gaps?limit=1000", ""))
                        .path("items")
                        .findValuesAsString("key")
                        .stream()
                        .filter(key -> key.startsWith("seed" + seed + "-"))
                        .distinct()
                        .forEach(key ->
                                admin.streams(
                                        "POST", "/meters/gaps/skip", "{\"key\":\"" + key + "\"}"));
            }
        }
    }

    /** A device that reboots starts at 1 again, with a new generation or without. */
    private static List<Event> events(int seed, Random random) {
        int[] next = new int[DEVICES];
        int[] generation = new int[DEVICES];
        List<Event> events = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            int device = random.nextInt(DEVICES);
            if (random.nextInt(40) == 0) {
                next[device] = 0;
                generation[device] += random.nextInt(2);
            }
            String name = "seed" + seed + "-" + device;
            byte[] payload =
                    "%s/%d #%d value %d"
                            .formatted(name, generation[device], ++next[device], i)
                            .getBytes(UTF_8);
            if (random.nextInt(25) > 0) {
                events.add(
                        Event.of(
                                name,
                                generation[device],
                                next[device],
                                new Message("", payload, List.of())));
            }
            if (!events.isEmpty() && random.nextInt(5) == 0) {
                events.add(events.get(random.nextInt(events.size())));
            }
        }
        int reach = 1 + random.nextInt(30);
        IntStream.range(0, events.size() - reach)
                .forEach(i -> Collections.swap(events, i, i + random.nextInt(reach)));
        return events;
    }

    private static void add(Map<String, List<String>> accepted, String payload) {
        accepted.computeIfAbsent(payload.substring(0, payload.indexOf(' ')), _ -> new ArrayList<>())
                .add(payload);
    }

    private static String streams(Admin admin, String arguments) {
        return Cli.output(("streams " + arguments + " --admin " + admin.url()).split(" "));
    }

    private static List<String> payloads(String messages) {
        return JsonMapper.shared()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(messages)
                .readAll()
                .stream()
                .map(each -> each.path("payload").asString())
                .toList();
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text);
    }
}
