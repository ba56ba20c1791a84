package io.rotamq.bench.process;

import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;

/**
 * Reads a JVM's heap figures with jcmd and from its GC log, which works for any version of the
 * broker.
 */
public record Jvm(Workspace workspace, long pid) {
    /** The JVM option that {@link #allocatedBytes} needs. */
    public static final String GC_LOG = "-Xlog:gc:file=gc-%p.log::filecount=0";

    private static final Pattern COLLECTION = Pattern.compile("(\\d+)M->(\\d+)M");
    private static final Pattern USED = Pattern.compile("total .*used (\\d+)K");

    /** Heap bytes allocated since the start, to about a mebibyte. */
    public long allocatedBytes() throws IOException {
        long collected = collectedBytes();
        long used = usedBytes();
        return collected == collectedBytes() ? collected + used : allocatedBytes();
    }

    /** Heap bytes in use after a full collection. */
    public long liveBytes() throws IOException {
        String histogram = command("GC.class_histogram").strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }

    public double liveMebibytes() throws IOException {
        return liveBytes() / (double) (1 << 20);
    }

    /** Runs a diagnostic command and returns its output. */
    public String command(String text) throws IOException {
        return workspace.run(
                Commands.jdk("jcmd", "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", pid, text));
    }

    private long usedBytes() throws IOException {
        return USED.matcher(command("GC.heap_info"))
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)) << 10)
                .sum();
    }

    private long collectedBytes() throws IOException {
        String log = Files.readString(workspace.directory().resolve("gc-" + pid + ".log"));
        return COLLECTION
                .matcher(log)
                .results()
                .mapToLong(found ->
                        (Long.parseLong(found.group(1)) - Long.parseLong(found.group(2))) << 20)
                .sum();
    }
}
