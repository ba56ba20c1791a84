package io.rotamq.cluster.etcd;

import com.google.protobuf.ByteString;
import io.rotamq.cluster.etcd.EtcdOptions.Endpoint;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which member a client uses. A member that is late or demoted is left only for one that
 * has just answered: during an election, or under a slow leader, all are late, and the next in the
 * list may be the cause. Confined to the registry's thread.
 */
final class MemberChoice {
    private static final long LONGEST_SEARCH = TimeUnit.SECONDS.toNanos(5);

    /** After an election all members answer at about the same time. */
    private static final long GRACE_MILLIS = 150;

    /** Between the attempts to return to the first member, which is the node's own. */
    private static final long RETURN_INTERVAL = TimeUnit.SECONDS.toNanos(30);

    /** The client that is told where to go. */
    interface Client {
        @Nullable EtcdSession session();

        EtcdChannel open(Endpoint member);

        /** Gives up the session, if there is one, for that member. */
        void failOver(Endpoint member);

        /** Goes to that member without failing a request or interrupting the watch. */
        void move(Endpoint member);
    }

    private final List<Endpoint> endpoints;
    private final @Nullable Predicate<String> demoted;
    private final ScheduledExecutorService loop;
    private final ByteString key;
    private final Client client;
    private Endpoint current;
    private int next;
    private long lastChange = System.nanoTime();
    private @Nullable Search search;

    private record Search(MemberSearch probes, long since, boolean urgent) {}

    /** Searches read {@code key}, which need not exist. */
    MemberChoice(
            EtcdOptions options, ScheduledExecutorService loop, ByteString key, Client client) {
        endpoints = options.endpoints();
        demoted = options.demoted();
        this.loop = loop;
        this.key = key;
        this.client = client;
        current = endpoints.getFirst();
    }

    /** The member of the latest session. */
    Endpoint current() {
        return current;
    }

    /** Takes the members in turn; a demoted one only if another attempt has failed. */
    Endpoint next(boolean hasFailed) {
        for (int i = 0; !hasFailed && i < endpoints.size() && isDemoted(endpoints.get(next)); i++) {
            next = (next + 1) % endpoints.size();
        }
        return endpoints.get(next);
    }

    /** A session begins at that member. */
    void use(Endpoint member) {
        current = member;
        next = (endpoints.indexOf(member) + 1) % endpoints.size();
        lastChange = System.nanoTime();
    }

    /** Gives the current member another turn. */
    void stay() {
        next = endpoints.indexOf(current);
    }

    private boolean isDemoted(Endpoint member) {
        return demoted != null && demoted.test(member.toString());
    }

    void tick(long now) {
        EtcdSession session = client.session();
        boolean late = session != null && session.isLate(now);
        // An urgent search outlasts the session that caused it, since the next may be no better.
        if (search != null
                && (now - search.since() > LONGEST_SEARCH
                        || (search.urgent() ? isWell(now) : late))) {
            close();
        }
        if (search != null || session == null) {
            return;
        }
        if (late) {
            search(now, true, endpoints, member -> failOverSoon(member, now));
        } else if (session.canMove()) {
            search(now, false, better(now), client::move);
        }
    }

    private boolean isWell(long now) {
        EtcdSession session = client.session();
        return session != null && session.isOpen() && !session.isLate(now);
    }

    private List<Endpoint> better(long now) {
        if (isDemoted(current)) {
            return endpoints.stream().filter(member -> !isDemoted(member)).toList();
        }
        if (demoted == null || now - lastChange < RETURN_INTERVAL) {
            return List.of();
        }
        lastChange = now;
        return isDemoted(endpoints.getFirst()) ? List.of() : List.of(endpoints.getFirst());
    }

    private void search(long now, boolean urgent, List<Endpoint> among, Consumer<Endpoint> then) {
        List<Endpoint> others = among.stream().filter(member -> !member.equals(current)).toList();
        if (others.isEmpty()) {
            return;
        }
        MemberSearch probes =
                new MemberSearch(
                        loop,
                        key,
                        member -> {
                            search = null;
                            then.accept(member);
                        });
        search = new Search(probes, now, urgent);
        others.forEach(member -> probes.add(member, client.open(member)));
    }

    private void failOverSoon(Endpoint member, long lateAt) {
        loop.schedule(
                () -> {
                    if (!member.equals(current) && !isWell(lateAt)) {
                        close();
                        client.failOver(member);
                    }
                },
                GRACE_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** Ends the search that is under way. */
    void close() {
        if (search != null) {
            search.probes().close();
            search = null;
        }
    }
}
