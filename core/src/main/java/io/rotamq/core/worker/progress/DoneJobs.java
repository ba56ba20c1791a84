package io.rotamq.core.worker.progress;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * What workers with one checkpoint name have reported as done in a partition.
 *
 * @param first the lowest such offset
 * @param jobs the last job, and the one with the highest offset if that is another. A repeat of an
 *     old job commits nothing, and a retry has a low offset, so either may be the latest commit
 */
record DoneJobs(String name, long first, List<Job> jobs) {
    static final DoneJobs NONE = new DoneJobs("", -1, List.of());

    /**
     * @param key empty unless the group is {@code key_shared}
     */
    record Job(long offset, String key) {}

    DoneJobs with(String checkpointName, Job job) {
        if (!checkpointName.equals(name)) {
            return new DoneJobs(checkpointName, job.offset, List.of(job));
        }
        boolean highest = jobs.isEmpty() || jobs.getLast().offset <= job.offset;
        return new DoneJobs(
                name,
                Math.min(first, job.offset),
                highest ? List.of(job) : List.of(job, jobs.getLast()));
    }

    DoneJobs withoutJobs() {
        return new DoneJobs(name, first, List.of());
    }

    byte[] encode() {
        int chars = name.length() + jobs.stream().mapToInt(job -> job.key.length()).sum();
        ByteBuffer out = ByteBuffer.allocate(3 * chars + 2 * Long.BYTES * (1 + jobs.size()));
        put(out.putLong(first), name);
        jobs.forEach(job -> put(out.putLong(job.offset), job.key));
        return Arrays.copyOf(out.array(), out.position());
    }

    static DoneJobs decode(byte[] stored) {
        ByteBuffer in = ByteBuffer.wrap(stored);
        long first = in.getLong();
        String name = text(in);
        List<Job> jobs = new ArrayList<>();
        while (in.hasRemaining()) {
            jobs.add(new Job(in.getLong(), text(in)));
        }
        return new DoneJobs(name, first, jobs);
    }

    private static void put(ByteBuffer out, String text) {
        byte[] bytes = text.getBytes(UTF_8);
        out.putInt(bytes.length).put(bytes);
    }

    private static String text(ByteBuffer in) {
        byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return new String(bytes, UTF_8);
    }
}
