package io.rotamq.bench.table.slow;

import io.rotamq.bench.process.Node;
import java.util.List;

/** A {@link Bystander} at each node that an event does not hit. */
record Bystanders(List<Bystander> all) implements AutoCloseable {
    static Bystanders at(List<Node> nodes) {
        return new Bystanders(nodes.stream().map(Bystander::new).toList());
    }

    /** Waits until every job that is due by now has its answer. */
    Waits waits() {
        all.forEach(Bystander::awaitAnswers);
        return new Waits(all.stream().flatMap(each -> each.answered().stream()).toList());
    }

    int refusals() {
        return all.stream().mapToInt(Bystander::refusals).sum();
    }

    int lostConnections() {
        return all.stream().mapToInt(Bystander::lostConnections).sum();
    }

    @Override
    public void close() {
        all.forEach(Bystander::close);
    }
}
