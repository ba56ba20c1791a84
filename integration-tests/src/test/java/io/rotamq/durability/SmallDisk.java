package io.rotamq.durability;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.rotamq.storage.integrity.DiskProbe;
import io.rotamq.testkit.BrokerProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A file system of its own in memory, for brokers in processes. It is mounted where only those see
 * it who enter its name space, so that nobody has to be root; a process keeps it until it is
 * closed.
 */
public final class SmallDisk implements AutoCloseable {
    private static final int MIB = 1 << 20;

    private final Process keeper;
    private final Path mounted;

    private SmallDisk(Process keeper, Path mounted) {
        this.keeper = keeper;
        this.mounted = mounted;
    }

    /** The test is skipped where that is not allowed. */
    public static SmallDisk mount(Path directory, int mebibytes) throws IOException {
        List<String> command = new ArrayList<>(List.of("unshare", "--mount"));
        if (!isRoot()) {
            command.add("--map-root-user");
        }
        String script =
                "mount -t tmpfs -o size=%dm tmpfs '%s' && echo mounted && exec cat"
                        .formatted(mebibytes, directory);
        command.addAll(List.of("sh", "-c", script));
        Process keeper = new ProcessBuilder(command).redirectErrorStream(true).start();
        BufferedReader out = keeper.inputReader(StandardCharsets.UTF_8);
        String outcome = out.readLine();
        assertThat(outcome).as("needs mount").doesNotContain("not found");
        assumeThat(outcome).as("what became of mounting a tmpfs").isEqualTo("mounted");
        return new SmallDisk(keeper, directory);
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    /** A broker that has its data here. */
    public BrokerProcess start(String... settings) throws IOException {
        return BrokerProcess.start(enter(), mounted, settings);
    }

    private List<String> enter() {
        List<String> enter = new ArrayList<>(List.of("nsenter", "--target=" + keeper.pid()));
        enter.add("--mount");
        if (!isRoot()) {
            enter.addAll(List.of("--user", "--preserve-credentials"));
        }
        return enter;
    }

    /** Open files stay writable: while there are any, the kernel refuses to remount it whole. */
    void mountReadOnly() throws IOException {
        run("mount", "--bind", "--read-only", mounted.toString(), mounted.toString());
    }

    /** Undoes {@link #mountReadOnly}. */
    void mountWritable() throws IOException {
        run("umount", "--lazy", mounted.toString());
    }

    private void run(String... arguments) throws IOException {
        List<String> command = enter();
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue()).as("%s: %s", command, output).isZero();
    }

    /** Where it is to be found from outside. */
    private Path root() {
        return Path.of("/proc/" + keeper.pid() + "/root" + mounted);
    }

    long free() throws IOException {
        return Files.getFileStore(root()).getUsableSpace();
    }

    /** Fills it until only so much is free. */
    public void fill(int mebibytesLeft) throws IOException {
        byte[] block = new byte[MIB];
        try (OutputStream ballast = Files.newOutputStream(ballast(), CREATE, APPEND)) {
            while (free() >= (mebibytesLeft + 1L) * MIB) {
                ballast.write(block);
            }
        }
    }

    /** Takes every byte that is free now. */
    void fillCompletely() throws IOException {
        try (OutputStream ballast = Files.newOutputStream(ballast(), CREATE, APPEND)) {
            for (long left = free(); left > 0; left = free()) {
                ballast.write(new byte[(int) Math.min(left, MIB)]);
            }
        } catch (IOException e) {
            if (!DiskProbe.isShortage(e.toString())) {
                throw e;
            }
        }
    }

    /** Gives back what {@link #fill} took. */
    public void empty() throws IOException {
        Files.delete(ballast());
    }

    private Path ballast() {
        return root().resolve("ballast");
    }

    @Override
    public void close() {
        keeper.destroyForcibly();
    }
}
