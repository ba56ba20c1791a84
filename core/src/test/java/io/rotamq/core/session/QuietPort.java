package io.rotamq.core.session;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.plaingroup.BacklogEntry;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Meter;
import java.util.List;

/** A shard for sessions that give nothing back to groups. */
public record QuietPort(
        CoreSettings settings, MemoryBudget memory, Meter meter, List<Session> watched)
        implements SessionPort {

    @Override
    public int index() {
        return 1;
    }

    @Override
    public long now() {
        return 0;
    }

    @Override
    public MemoryBudget claimMemory() {
        throw new AssertionError("no client has a lease");
    }

    @Override
    public void returnToGroup(Group group, List<BacklogEntry> messages) {
        throw new AssertionError("nothing was delivered");
    }

    @Override
    public void requestDispatch(Group group) {
        throw new AssertionError("nothing waits");
    }

    @Override
    public void requestDispatch(Worker worker) {
        throw new AssertionError("nothing waits");
    }

    @Override
    public void unlock(KeyLock hold) {
        throw new AssertionError("nothing was delivered");
    }

    @Override
    public void resumeDispatch(Group group) {}

    @Override
    public void groupEnded(Group group) {
        throw new AssertionError("nothing waits");
    }

    @Override
    public void schedulePurges(Session session) {
        watched.add(session);
    }
}
