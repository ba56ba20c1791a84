package io.rotamq.workers.contract;

import io.rotamq.testkit.Admin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A group with a worker for each kind, so that they can share an outage, which is slow. */
final class Pools implements AutoCloseable {
    private final List<WorkerKind> kinds = new ArrayList<>(WorkerKind.selected());
    private final List<ContractGroup> groups = new ArrayList<>();
    private final List<ContractWorker> workers = new ArrayList<>();

    interface Step {
        void take(ContractGroup group, ContractWorker worker) throws IOException;
    }

    void leaveOut(WorkerKind kind) {
        kinds.remove(kind);
    }

    /**
     * Returns when all workers have joined.
     *
     * @param options those with dashes are the groups', and the others the workers'
     */
    void start(Admin admin, Path directory, List<Integer> ports, String... options)
            throws IOException {
        for (WorkerKind kind : kinds) {
            groups.add(new ContractGroup(admin, directory, ports, select(options, true)));
            workers.add(groups.getLast().start(kind, select(options, false)));
        }
        each((_, worker) -> worker.awaitJoins(1));
    }

    private static String[] select(String[] options, boolean dashes) {
        return Stream.of(options)
                .filter(each -> each.startsWith("--") == dashes)
                .toArray(String[]::new);
    }

    void each(Step step) throws IOException {
        for (int i = 0; i < workers.size(); i++) {
            step.take(groups.get(i), workers.get(i));
        }
    }

    @Override
    public void close() {
        groups.forEach(ContractGroup::close);
    }
}
