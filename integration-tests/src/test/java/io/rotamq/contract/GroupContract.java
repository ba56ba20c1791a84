package io.rotamq.contract;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs a case on all types of group and both deployments concurrently, since it mostly waits. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class GroupContract {
    /**
     * Per deployment. More can starve the nodes' threads until a link times out, which may repeat a
     * job.
     */
    private static final int CONCURRENT_CASES = 10;

    private final Map<Deployment, ExecutorService> deployments = new LinkedHashMap<>();

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        add(Deployment.standalone(directory.resolve("standalone"), ""));
        add(Deployment.threeNodes(directory.resolve("cluster")));
    }

    private void add(Deployment brokers) {
        deployments.put(brokers, Executors.newFixedThreadPool(CONCURRENT_CASES));
    }

    @AfterAll
    void stop() {
        deployments.values().forEach(ExecutorService::shutdownNow);
        deployments.keySet().forEach(Deployment::close);
    }

    List<DynamicTest> forAll(Consumer<TestGroup> test) {
        return forEach(_ -> true, test);
    }

    /** For a case that waits for timeouts. */
    List<DynamicTest> forTimed(Consumer<TestGroup> test) {
        return forEach(GroupType::isTimed, test);
    }

    List<DynamicTest> forEach(Predicate<GroupType> types, Consumer<TestGroup> test) {
        List<DynamicTest> results = new ArrayList<>();
        for (Deployment brokers : deployments.keySet()) {
            Stream.of(GroupType.values())
                    .filter(types.and(type -> type.isInThisRun(brokers)))
                    .forEach(type -> results.add(begin(new TestGroup(brokers, type), test)));
        }
        return results;
    }

    private DynamicTest begin(TestGroup group, Consumer<TestGroup> test) {
        FutureTask<Boolean> run =
                new FutureTask<>(
                        () -> {
                            try (group) {
                                test.accept(group);
                            }
                        },
                        true);
        deployments.get(group.brokers).execute(run);
        return DynamicTest.dynamicTest(
                group.toString(),
                () -> {
                    try {
                        run.get();
                    } catch (ExecutionException e) {
                        throw new AssertionError(group + ": " + e.getCause(), e.getCause());
                    }
                });
    }
}
