package io.rotamq.core.share;

import io.rotamq.core.choice.CarriedChoices;
import io.rotamq.core.choice.ClientChoice;
import io.rotamq.core.choice.JoinTerms;
import io.rotamq.core.choice.OperatorRules;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.KeyFilter;
import io.rotamq.core.strategy.Recipient;
import io.rotamq.core.strategy.Roster;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds, updates and removes the members of one group. Any shard may call it: each change publishes
 * a new {@link Roster} under the group's monitor, which also guards changes of policy.
 */
public final class GroupMembers {
    /** The sum of the counters of all members that have left. */
    final AtomicReference<DeliveryCounters.Counts> formerCounts =
            new AtomicReference<>(DeliveryCounters.Counts.NONE);

    private final Group group;

    /** The number of members with durable sessions. */
    private final AtomicInteger durable = new AtomicInteger();

    /** The last position given to a local member. Guarded by the group's monitor. */
    private long lastPosition;

    private final CarriedChoices choices = new CarriedChoices();

    /** Null for a group whose settings are fixed. */
    private volatile @Nullable Supplier<OperatorRules> rules;

    GroupMembers(Group group) {
        this.group = group;
    }

    /** The type and key that its consumers have chosen, whether or not a rule overrides them. */
    public @Nullable ClientChoice choice() {
        return choices.latest();
    }

    /** Why the group has its {@code strategy} or its {@code key}, for operators. */
    public @Nullable String originOf(GroupOption<?> option) {
        Supplier<OperatorRules> current = rules;
        return current == null ? null : current.get().origin(option, choice());
    }

    /** From now on the group's settings follow these rules and its members' choice. */
    public void follow(Supplier<OperatorRules> current) {
        rules = current;
        applyRules();
    }

    /** As {@link Group#reconfigure}, with the current rules and choice. */
    public boolean applyRules() {
        synchronized (group) {
            Supplier<OperatorRules> current = rules;
            return current != null && group.reconfigure(current.get().settings(choice()));
        }
    }

    /**
     * Precedes the new roster, so that a member gets no message under another type than its own.
     */
    private void carry(JoinTerms before, JoinTerms after) {
        ClientChoice old = choice();
        choices.add(after);
        choices.remove(before);
        if (!Objects.equals(old, choice())) {
            applyRules();
        }
    }

    boolean hasDurable() {
        return durable.get() > 0;
    }

    /**
     * Whether the member limit allows this client to join.
     *
     * @param sourced whether a stream feeds the group
     */
    public boolean accepts(String clientId, boolean sourced) {
        synchronized (group) {
            return !isAtLimit(sourced)
                    || otherMembers(clientId) < group.policy().memberLimit(sourced);
        }
    }

    /** Whether the group has reached its member limit. */
    public boolean isAtLimit(boolean sourced) {
        return group.roster().size() >= group.policy().memberLimit(sourced);
    }

    /** Does not count the same client's session on another node, which is about to end. */
    private int otherMembers(String clientId) {
        int others = 0;
        for (int i = 0; i < group.roster().size(); i++) {
            Member member = Member.of(group.roster().member(i));
            others +=
                    member.takesPlace() && !member.recipient().clientId().equals(clientId) ? 1 : 0;
        }
        return others;
    }

    /** Adds a local member without checking the member limit. */
    public void join(Member member) {
        synchronized (group) {
            admit(member, ++lastPosition);
        }
    }

    /**
     * Adds a member at the first free position from {@code position} on. The member limit is not
     * checked, since the member's own node has done that.
     */
    public void admit(Member member, long position) {
        synchronized (group) {
            long free = position;
            while (group.roster().has(free)) {
                free++;
            }
            member.position(free);
            if (member.recipient().isDurable()) {
                durable.incrementAndGet();
            }
            carry(JoinTerms.NONE, member.grant().terms());
            group.replaceRoster(group.roster().with(member));
        }
    }

    /** A stand-in for a member that has left but still has deliveries. */
    public Member formerMember(Recipient recipient, Grant grant) {
        Member member = new Member(group, recipient, grant);
        member.leave();
        return member;
    }

    /** Removes the member; true if it was the last, which ends the group. */
    public boolean leave(Member member) {
        synchronized (group) {
            member.leave();
            if (member.recipient().isDurable()) {
                durable.decrementAndGet();
            }
            group.replaceRoster(group.roster().without(member));
            if (group.endIfEmpty()) {
                return true;
            }
            carry(member.grant().terms(), JoinTerms.NONE);
            return false;
        }
    }

    /** Updates the rotation after a member has connected or disconnected. */
    public void refresh(Member member) {
        synchronized (group) {
            group.replaceRoster(group.roster().refreshed(member));
        }
    }

    /** Recomputes the rotation for all members. */
    public void refresh() {
        synchronized (group) {
            group.replaceRoster(group.roster().refreshed());
        }
    }

    /** Replaces the options of a member that has subscribed again. */
    public void resubscribe(Member member, Grant grant, KeyFilter keys) {
        synchronized (group) {
            boolean wasTentative = member.isTentative();
            carry(member.grant().terms(), grant.terms());
            member.grant(grant);
            member.keys(keys);
            Roster roster = group.roster();
            group.replaceRoster((wasTentative ? roster.refreshed(member) : roster).restamped());
        }
    }

    DeliveryCounters.Counts totals() {
        synchronized (group) {
            DeliveryCounters.Counts sum = Objects.requireNonNull(formerCounts.get());
            for (int i = 0; i < group.roster().size(); i++) {
                sum = sum.plus(Member.of(group.roster().member(i)).counters().counts());
            }
            return sum;
        }
    }
}
