package io.rotamq.core.plaingroup;

import io.rotamq.core.plaingroup.strategy.Candidate;
import io.rotamq.core.plaingroup.strategy.DispatchAttempt;
import io.rotamq.core.plaingroup.strategy.DispatchResult;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.DropReason;
import org.jspecify.annotations.Nullable;

/**
 * What a group would do with a message now.
 *
 * @param random whether the strategy chose at random, so that this is one of several possible
 *     results
 * @param blocked whether the message would queue behind earlier ones
 * @param drop null unless it would be dropped
 */
public record DryRun(
        DispatchResult result, boolean random, boolean blocked, @Nullable DropReason drop) {
    /**
     * Asks the group's strategy without taking credit or moving a cursor; on the group's owner
     * shard.
     */
    public static DryRun of(Group group, Message message) {
        DispatchAttempt attempt = DispatchAttempt.dryRun(message);
        Candidate chosen = group.strategy().forDryRun().choose(group.roster(), message, attempt);
        boolean blocked = group.isPaused() || group.backlog.blocks(message);
        DropReason drop =
                chosen != null || blocked ? null : Dispatcher.dropReason(group, message, attempt);
        return new DryRun(attempt.result(), attempt.wasRandom(), blocked, drop);
    }
}
