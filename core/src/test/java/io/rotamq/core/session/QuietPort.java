package io.rotamq.core.session;

import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.MemoryBudget;
import io.rotamq.core.port.Meter;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.Hold;
import io.rotamq.core.share.Member;
import io.rotamq.core.share.Pending;
import java.util.List;

/** A shard for sessions that give nothing back to groups. */
record QuietPort(CoreSettings settings, MemoryBudget memory, Meter meter, List<Session> watched)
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
    public void giveBack(Group group, List<Pending> messages) {
        throw new AssertionError("nothing was delivered");
    }

    @Override
    public void wantsWork(Group group) {
        throw new AssertionError("nothing waits");
    }

    @Override
    public void wantsWork(Member member) {
        throw new AssertionError("nothing waits");
    }

    @Override
    public void over(Hold hold) {
        throw new AssertionError("nothing was delivered");
    }

    @Override
    public void returned(Group group) {}

    @Override
    public void ended(Group group) {
        throw new AssertionError("nothing waits");
    }

    @Override
    public void purges(Session session) {
        watched.add(session);
    }
}
