package io.rotamq.cluster.supervisor;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of etcd, which ends with this process however that ends. */
final class EtcdChild {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdChild.class);
    private static final Pattern FATAL =
            Pattern.compile("^panic:|^flag provided|\"level\":\"(panic|fatal)\"");
    private static final int LONGEST_CAUSE = 400;

    /**
     * The shell becomes etcd, and leaves a subshell that kills it when standard input closes. The
     * kernel closes that pipe even after SIGKILL, and the signal also ends a frozen etcd. The
     * parent-death signal would follow the starting thread, and needs a native call.
     */
    private static final String WRAPPER =
            "exec 3<&0; (trap '' INT HUP TERM; read _ <&3; kill -9 $$) >/dev/null 2>&1 &"
                    + " exec \"$@\" </dev/null 3<&-";

    private final Process process;
    private final Thread reader;
    private volatile String cause = "";

    EtcdChild(List<String> command) throws IOException {
        List<String> wrapped = new ArrayList<>();
        // In a session of its own, Ctrl-C leaves etcd running while the node hands over.
        EtcdProgram.onPath("setsid").ifPresent(setsid -> wrapped.add(setsid.toString()));
        wrapped.addAll(List.of("/bin/sh", "-c", WRAPPER, "rotamq-watchdog"));
        wrapped.addAll(command);
        process = EtcdProgram.builder(wrapped).start();
        reader = Thread.ofPlatform().name("rotamq-etcd-log").daemon().start(this::readLog);
    }

    private void readLog() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            boolean fatal = false;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                LOG.debug("etcd: {}", line);
                if (!fatal) {
                    fatal = FATAL.matcher(line).find();
                    cause = line;
                }
            }
        } catch (IOException e) {
            LOG.debug("etcd's output has ended", e);
        }
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    boolean endsWithin(Duration time) throws InterruptedException {
        return process.waitFor(time);
    }

    /** Whether it ended by itself, and not by SIGKILL, SIGTERM or SIGINT. */
    boolean hasFailed() {
        return !List.of(137, 143, 130).contains(process.exitValue());
    }

    /** The exit status, and the line of its log that best explains it. */
    String ending() throws InterruptedException {
        reader.join(Duration.ofSeconds(1));
        String line =
                cause.replaceFirst(",\"stacktrace\":.*", "}").replaceFirst("^\\{.*?\"msg\":", "{");
        return "exit status "
                + process.exitValue()
                + (hasFailed()
                        ? ": " + line.substring(0, Math.min(line.length(), LONGEST_CAUSE))
                        : "");
    }

    void kill() {
        process.destroyForcibly();
    }

    /** SIGTERM lets it close its database; SIGKILL follows after {@code patience}. */
    void stop(Duration patience) throws InterruptedException {
        // Unlike the process's own method, this leaves the watchdog's pipe open.
        process.toHandle().destroy();
        try {
            process.waitFor(patience);
        } finally {
            process.destroyForcibly();
        }
        process.waitFor();
    }
}
