package io.rotamq.groups;

import io.rotamq.groups.GroupsModel.Group;
import io.rotamq.testkit.FullCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random files, changes, purges and kills on groups with similar names and shared streams. After
 * each step, the broker must agree with a {@link GroupsModel}. {@code -Dsim.seed=N} repeats a run,
 * and {@code -Dsim.more=N} adds that many which follow it.
 */
class GroupsModelIT {
    private static final int STEPS = FullCheck.IS_ON ? 150 : 50;

    static List<Long> seeds() {
        Long first = Long.getLong("sim.seed");
        return first == null
                ? FullCheck.widen(List.of(1L, 2L), LongStream.rangeClosed(3, 6).boxed().toList())
                : LongStream.rangeClosed(first, first + Long.getLong("sim.more", 0))
                        .boxed()
                        .toList();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theBrokerAgreesWithTheModel(long seed, @TempDir Path directory) throws IOException {
        List<String> log = new ArrayList<>();
        GroupsModel model = new GroupsModel();
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        try (ModelledBroker broker = new ModelledBroker(model, directory.resolve("data"), log)) {
            RandomOperator operator = new RandomOperator(random, model, broker);
            RandomFiles files =
                    new RandomFiles(
                            random, model, broker, operator, directory.resolve("groups.yaml"), log);
            for (int step = 0; step < STEPS; step++) {
                step(random.nextInt(100), model, operator, files);
                broker.learnNames();
                model.settle();
                // The kill comes at once, so it may interrupt the end of a change.
                if (step % 25 == 24) {
                    broker.killAndRestart();
                }
                broker.compare();
            }
            finishAll(model, broker);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "seed %d: %s%nafter these steps:%n%s"
                            .formatted(seed, e.getMessage(), String.join("\n", log)),
                    e);
        }
    }

    private static void step(
            int percent, GroupsModel model, RandomOperator operator, RandomFiles files) {
        Group group = operator.any(model.groups.values()).orElse(null);
        if (group == null || model.groups.size() < 3 || percent < 5) {
            operator.createGroup();
        } else if (percent < 28) {
            operator.publish();
        } else if (percent < 44) {
            operator.work();
        } else if (percent < 58) {
            operator.change(group);
        } else if (percent < 70) {
            operator.purgeKey(group);
        } else if (percent < 74) {
            operator.purgeBacklog(group);
        } else if (percent < 79) {
            operator.redrive();
        } else if (percent < 82) {
            operator.deleteGroup(group);
        } else if (percent < 85) {
            operator.createStream();
        } else if (percent < 87) {
            operator.deleteStream();
        } else if (percent < 93) {
            files.applyAny();
        } else if (percent < 97) {
            files.exportAndEdit(group);
        } else {
            files.lowerLimit(group);
        }
    }

    /** Every job that is left is delivered, and every change ends. */
    private static void finishAll(GroupsModel model, ModelledBroker broker) {
        for (Group group : model.groups.values()) {
            while (group.backlog() > 0) {
                broker.work(group, group.present().unfinished.size(), List.of());
                model.settle();
                broker.compare();
            }
        }
    }
}
