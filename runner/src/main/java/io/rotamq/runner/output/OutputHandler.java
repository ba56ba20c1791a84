package io.rotamq.runner.output;

import io.netty.channel.EventLoop;
import io.rotamq.runner.handler.Execution;
import io.rotamq.runner.handler.Job;
import io.rotamq.runner.handler.JobDatabase;
import io.rotamq.runner.handler.JobGroup;
import io.rotamq.runner.handler.JobHandler;
import io.rotamq.runner.handler.Outcome;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/** Runs an output's batches, each on a thread of its own. */
public final class OutputHandler implements JobHandler {
    /** Not virtual: drivers block in native code, and an interrupt would close their sockets. */
    private static final ThreadFactory THREADS =
            Thread.ofPlatform().name("output").daemon().factory();

    private final Output output;

    public OutputHandler(Output output) {
        this.output = output;
    }

    @Override
    public Execution start(List<Job> jobs, EventLoop loop) {
        return Execution.onThread(THREADS, () -> write(jobs), () -> "");
    }

    private Outcome write(List<Job> jobs) throws InterruptedException {
        Outcome outcome = output.write(jobs);
        if (outcome instanceof Outcome.Each(List<Outcome> each) && each.size() != jobs.size()) {
            throw new IllegalStateException(each.size() + " outcomes for " + jobs.size() + " jobs");
        }
        return outcome;
    }

    @Override
    public @Nullable String probe(EventLoop loop) throws InterruptedException {
        return output.probe();
    }

    @Override
    public boolean probesAtStart() {
        return true;
    }

    @Override
    public void joined(JobGroup group) {
        output.joined(group);
    }

    @Override
    public @Nullable JobDatabase database() {
        return output.database();
    }

    @Override
    public @Nullable String checkpointName() {
        return output.checkpointName();
    }

    @Override
    public boolean canStopJobs() {
        return true;
    }

    @Override
    public void close() {
        output.close();
    }
}
