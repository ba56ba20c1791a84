package io.rotamq.server.backup;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.core.port.StoreException;
import io.rotamq.server.backup.Protocol.Attempt;
import io.rotamq.server.backup.Protocol.Chunk;
import io.rotamq.server.backup.Protocol.Copied;
import io.rotamq.server.backup.Protocol.Copy;
import io.rotamq.server.backup.Protocol.Done;
import io.rotamq.server.backup.Protocol.Prepare;
import io.rotamq.server.backup.Protocol.Read;
import io.rotamq.server.backup.Protocol.Reply;
import io.rotamq.server.backup.Protocol.Report;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Calls the {@link Participant} of any node, this one included. A node that fails or is late is a
 * {@link StoreException} that names it. Thread-safe.
 */
final class Participants {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration BRIEFLY = Duration.ofSeconds(2);

    private final String self;
    private final NodeQuery<Attempt, Report> survey;
    private final Call<Prepare, Done> prepare;
    private final Call<Attempt, Report> pause;
    private final Call<Copy, Copied> copy;
    private final Call<Read, Chunk> read;
    private final Call<Attempt, Done> keep;
    private final Call<Attempt, Done> end;

    private record Call<Q, A extends Reply>(NodeQuery<Q, A> remote, Function<Q, A> local) {
        static <Q, A extends Reply> Call<Q, A> of(
                Nodes nodes, String name, Class<Q> question, Class<A> answer, Function<Q, A> own) {
            return new Call<>(nodes.register("backup-" + name, question, answer, own::apply), own);
        }
    }

    Participants(Nodes nodes, Participant own) {
        self = nodes.local();
        survey = nodes.register("backup-survey", Attempt.class, Report.class, _ -> own.survey());
        prepare = Call.of(nodes, "prepare", Prepare.class, Done.class, own::prepare);
        pause = Call.of(nodes, "pause", Attempt.class, Report.class, own::pause);
        copy = Call.of(nodes, "copy", Copy.class, Copied.class, own::copy);
        read = Call.of(nodes, "read", Read.class, Chunk.class, own::read);
        keep = Call.of(nodes, "keep", Attempt.class, Done.class, own::keep);
        end = Call.of(nodes, "end", Attempt.class, Done.class, own::end);
    }

    Answers<Report> survey(Attempt attempt) {
        try {
            return survey.askAll(attempt);
        } catch (ApiException e) {
            throw new StoreException(String.valueOf(e.getMessage()), e);
        }
    }

    void prepare(Collection<String> nodes, Cut likely) {
        required(
                askEach(
                        nodes,
                        prepare,
                        node -> new Prepare(likely.positionsAt(node).keySet()),
                        PATIENCE));
    }

    Map<String, Report> pause(Collection<String> nodes, Attempt attempt) {
        return required(askEach(nodes, pause, _ -> attempt, Snapshot.PAUSE_LIMIT));
    }

    Map<String, Copied> copy(Collection<String> nodes, Attempt attempt, Cut cut) {
        return required(
                askEach(
                        nodes,
                        copy,
                        node -> new Copy(attempt.id(), cut.positionsAt(node)),
                        Snapshot.COPY_LIMIT));
    }

    byte[] read(String node, Read request) {
        return required(node, ask(node, read, request, PATIENCE)).bytes();
    }

    void keep(Collection<String> nodes, Attempt attempt) {
        askEach(nodes, keep, _ -> attempt, BRIEFLY).values().forEach(CompletableFuture::join);
    }

    /** A node that misses it ends the attempt by itself. */
    void end(Collection<String> nodes, Attempt attempt) {
        askEach(nodes, end, _ -> attempt, BRIEFLY).values().forEach(CompletableFuture::join);
    }

    private <Q, A extends Reply> Map<String, CompletableFuture<@Nullable A>> askEach(
            Collection<String> nodes,
            Call<Q, A> call,
            Function<String, Q> question,
            Duration timeout) {
        Map<String, CompletableFuture<@Nullable A>> replies = new TreeMap<>();
        for (String node : nodes) {
            replies.put(
                    node,
                    CompletableFuture.<@Nullable A>supplyAsync(
                            () -> ask(node, call, question.apply(node), timeout),
                            Thread.ofVirtual().name("rotamq-backup-query")::start));
        }
        return replies;
    }

    private <Q, A extends Reply> @Nullable A ask(
            String node, Call<Q, A> call, Q question, Duration timeout) {
        return node.equals(self)
                ? call.local().apply(question)
                : call.remote().ask(node, question, timeout);
    }

    /** Awaits all first, so that no node gets the next request before this one. */
    private static <A extends Reply> Map<String, A> required(
            Map<String, CompletableFuture<@Nullable A>> replies) {
        replies.values().forEach(CompletableFuture::join);
        Map<String, A> answers = new TreeMap<>();
        replies.forEach((node, reply) -> answers.put(node, required(node, reply.join())));
        return answers;
    }

    private static <A extends Reply> A required(String node, @Nullable A reply) {
        if (reply == null) {
            throw new StoreException("node " + node + " did not answer in time");
        }
        if (!reply.problem().isEmpty()) {
            throw new StoreException("node " + node + ": " + reply.problem());
        }
        return reply;
    }
}
