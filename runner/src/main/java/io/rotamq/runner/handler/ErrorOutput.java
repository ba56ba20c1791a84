package io.rotamq.runner.handler;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes a command's standard error on to the runner's, and keeps its end for the job's error.
 *
 * <p>It is a named pipe because the JDK closes its own pipes when the command ends. A process that
 * a successful command has left behind would then be killed for writing a line.
 */
final class ErrorOutput {
    private static final int KEPT_BYTES = 2_048;
    private static final int OWNER_ONLY = 0b110_000_000;

    /** The pipe ends with the command, unless that has left a process behind. */
    private static final long END_MILLIS = 250;

    private static final Executor READERS =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().name("job-stderr").daemon().factory());
    private static final MethodHandle MKFIFO = mkfifo();

    private final File file =
            new File(System.getProperty("java.io.tmpdir"), "rotamq-" + UUID.randomUUID());
    private final byte[] last = new byte[KEPT_BYTES];
    private final CountDownLatch ended = new CountDownLatch(1);
    private int length;
    private @Nullable File pipe;

    /** Keeps the pipe from ending before the command has it. */
    private @Nullable RandomAccessFile writer;

    /** Where {@link #capture} makes the pipe. */
    File file() {
        return file;
    }

    /** Where no pipe can be made, the command keeps the runner's standard error. */
    void capture(ProcessBuilder builder) throws IOException {
        if (!create(file)) {
            ended.countDown();
            return;
        }
        pipe = file;
        writer = new RandomAccessFile(file, "rw");
        InputStream in = new FileInputStream(file);
        READERS.execute(() -> forward(in));
        builder.redirectError(ProcessBuilder.Redirect.appendTo(file));
    }

    /** Once the command has started, or has failed to. */
    void unlink() {
        try (RandomAccessFile _ = writer) {
            if (pipe != null && !pipe.delete()) {
                pipe.deleteOnExit();
            }
        } catch (IOException _) {
            // The command runs all the same.
        }
    }

    /** After the command has ended. */
    void awaitEnd() {
        try {
            var _ = ended.await(END_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized String tail() {
        return new String(last, 0, length, UTF_8);
    }

    private void forward(InputStream in) {
        byte[] buffer = new byte[8_192];
        try (in) {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                keep(buffer, count);
                System.err.write(buffer, 0, count);
                System.err.flush();
            }
        } catch (IOException _) {
            // The error is reported with what has been read.
        } finally {
            ended.countDown();
        }
    }

    private synchronized void keep(byte[] buffer, int count) {
        int added = Math.min(count, KEPT_BYTES);
        int kept = Math.min(length, KEPT_BYTES - added);
        System.arraycopy(last, length - kept, last, 0, kept);
        System.arraycopy(buffer, count - added, last, kept, added);
        length = kept + added;
    }

    private static boolean create(File file) {
        try (Arena arena = Arena.ofConfined()) {
            return (int) MKFIFO.invokeExact(arena.allocateFrom(file.getPath()), OWNER_ONLY) == 0;
        } catch (Throwable e) { // invokeExact declares it
            throw new IllegalStateException("mkfifo failed", e);
        }
    }

    @SuppressWarnings("restricted") // the launcher enables native access
    private static MethodHandle mkfifo() {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow("mkfifo"),
                FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    }
}
