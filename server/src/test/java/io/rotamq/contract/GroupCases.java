package io.rotamq.contract;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.io.TempDir;

/** Runs a case on all types of group and both deployments at once, since it mostly waits. */
abstract class GroupCases {
    private static final List<Deployment> DEPLOYMENTS = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        DEPLOYMENTS.add(Deployment.standalone(directory.resolve("standalone"), ""));
        DEPLOYMENTS.add(Deployment.threeNodes(directory.resolve("cluster")));
    }

    @AfterAll
    static void stop() {
        DEPLOYMENTS.forEach(Deployment::close);
        DEPLOYMENTS.clear();
    }

    static List<DynamicTest> forAll(Consumer<TestGroup> test) {
        return forEach(_ -> true, test);
    }

    static List<DynamicTest> forEach(Predicate<GroupType> types, Consumer<TestGroup> test) {
        List<DynamicTest> results = new ArrayList<>();
        for (Deployment brokers : DEPLOYMENTS) {
            Stream.of(GroupType.values())
                    .filter(types.and(type -> type.isInThisRun(brokers)))
                    .forEach(type -> results.add(begin(new TestGroup(brokers, type), test)));
        }
        return results;
    }

    private static DynamicTest begin(TestGroup group, Consumer<TestGroup> test) {
        FutureTask<Boolean> run =
                new FutureTask<>(
                        () -> {
                            try (group) {
                                test.accept(group);
                            }
                        },
                        true);
        Thread.ofPlatform().daemon().start(run);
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
