package io.rotamq.bench.measure;

import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Target;
import io.rotamq.tools.bench.load.ProcessUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a target's processes have used, from /proc and the GC log.
 *
 * @param cpuSeconds of all threads, including the JIT compiler's and the garbage collector's
 * @param jitSeconds the part of {@code cpuSeconds} that the JIT compiler took
 * @param allocatedBytes NaN unless the target is one RotaMQ node
 * @param wakeUps voluntary context switches, which repeat from run to run better than CPU does
 */
public record Usage(
        double cpuSeconds,
        double jitSeconds,
        double allocatedBytes,
        long writtenBytes,
        long wakeUps) {
    private static final double TICKS_PER_SECOND = 100;
    private static final Pattern SWITCHES =
            Pattern.compile("\\nvoluntary_ctxt_switches:\\s+(\\d+)");

    /** The totals since the processes started. */
    public static Usage before(Target target) throws IOException {
        return read(target, allocated(target));
    }

    /** The usage since {@link #before}. The slow heap readings lie outside the CPU readings. */
    public static Usage since(Usage before, Target target) throws IOException {
        Usage now = read(target, 0);
        return new Usage(
                now.cpuSeconds - before.cpuSeconds,
                now.jitSeconds - before.jitSeconds,
                allocated(target) - before.allocatedBytes,
                now.writtenBytes - before.writtenBytes,
                now.wakeUps - before.wakeUps);
    }

    public double jitPercent() {
        return 100 * jitSeconds / cpuSeconds;
    }

    private static double allocated(Target target) throws IOException {
        return target instanceof Node node ? (double) node.jvm().allocatedBytes() : Double.NaN;
    }

    private static Usage read(Target target, double allocated) throws IOException {
        double jit = 0;
        long written = 0;
        long wakeUps = 0;
        List<Long> pids = target.pids();
        for (long pid : pids) {
            try (Stream<Path> listed = Files.list(Path.of("/proc/" + pid, "task"))) {
                List<Path> threads = listed.toList();
                jit += threads.stream().mapToDouble(Usage::compilerSeconds).sum();
                wakeUps += threads.stream().mapToLong(Usage::wakeUps).sum();
            }
            written += ProcessUsage.procField(pid, "io", "write_bytes");
        }
        return new Usage(ProcessUsage.of(pids).cpuSeconds(), jit, allocated, written, wakeUps);
    }

    /** Linux keeps this per thread only, so a thread that ends takes its count with it. */
    private static long wakeUps(Path thread) {
        try {
            Matcher switches = SWITCHES.matcher(Files.readString(thread.resolve("status")));
            return switches.find() ? Long.parseLong(switches.group(1)) : 0;
        } catch (IOException _) {
            return 0; // the thread has ended
        }
    }

    private static double compilerSeconds(Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            // utime and stime; Linux cuts thread names to 15 characters.
            return stat.contains("CompilerThre")
                    ? (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND
                    : 0;
        } catch (IOException _) {
            return 0; // the thread has ended
        }
    }
}
