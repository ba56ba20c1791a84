package io.rotamq.runner.handler;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Ends the running commands if the runner is killed, since the broker then hands their jobs out
 * again. It is a shell that is told their sessions, and acts when its input ends. A session is
 * known only after its start, so until then the shell knows the command by the file of its input.
 * It also deletes the files of a command that was starting. Any thread.
 */
final class Watchdog {
    /** One for the whole process, whose end it waits for. */
    static final Watchdog INSTANCE = new Watchdog();

    /**
     * Reads {@code + ITEM} and {@code - ITEM}, where an item is a session or the name of a file in
     * the directory $2. $1 is the delay of SIGKILL in seconds, and $3 the runner's own session, in
     * which a command still is for a moment. That is also why a process id counts as its session.
     */
    private static final String SCRIPT =
            """
            trap '' HUP INT TERM
            seconds=$1 directory=$2 own=$3 items=' '
            while read -r change id; do
              case $change$items in
                +*) items="$items$id " ;;
                *" $id "*) items="${items%% $id *} ${items#* $id }" ;;
              esac
            done
            for file in $items; do
              [ -z "${file##rotamq*}" ] || continue
              for process in /proc/[0-9]*; do
                [ "$process/fd/0" -ef "$directory/$file" ] && read -r line <"$process/stat" || continue
                set -- ${line##*) }
                [ "$4" = "$own" ] && items="$items${line%% *} " || items="$items$4 "
              done
              rm -f "$directory/$file"
            done
            signal() {
              name=$1 found=1
              for stat in /proc/[0-9]*/stat; do
                read -r line <"$stat" || continue
                set -- ${line##*) }
                case $1$items in
                  Z*) ;;
                  *" $4 "* | *" ${line%% *} "*) kill -s "$name" "${line%% *}" && found=0 ;;
                esac
              done
              return $found
            }
            [ "$items" != ' ' ] && signal TERM || exit 0
            while [ $((seconds -= 1)) -ge 0 ]; do
              sleep 1
              signal 0 || exit 0
            done
            for _ in 1 2 3 4 5; do signal KILL || break; done
            """;

    /** When process 1 ends, the kernel ends all others. */
    private final boolean needed =
            JobProcesses.haveSessions() && ProcessHandle.current().pid() != 1;

    private final Set<String> items = new HashSet<>();
    private @Nullable Process shell;

    /** Before the start of the command that gets these temporary files, its input among them. */
    synchronized void expect(List<File> files) {
        tell(files.stream().map(file -> add(file.getName())).collect(Collectors.joining()));
    }

    synchronized void started(Process command) {
        tell(add(Long.toString(command.pid())));
    }

    /** Once the files have been deleted. */
    synchronized void forget(List<File> files) {
        tell(files.stream().map(file -> remove(file.getName())).collect(Collectors.joining()));
    }

    synchronized void forget(Process command) {
        tell(remove(Long.toString(command.pid())));
    }

    /** Has the effect of the runner's end. */
    synchronized void abandon() throws IOException {
        if (shell != null) {
            shell.getOutputStream().close();
        }
    }

    private String add(String item) {
        items.add(item);
        return "+ " + item + "\n";
    }

    private String remove(String item) {
        items.remove(item);
        return "- " + item + "\n";
    }

    private void tell(String change) {
        if (!needed) {
            return;
        }
        try {
            String lines = change;
            if (shell == null || !shell.isAlive()) {
                shell = start();
                lines =
                        items.stream()
                                .map(each -> "+ " + each + "\n")
                                .collect(Collectors.joining());
            }
            OutputStream input = shell.getOutputStream();
            input.write(lines.getBytes(US_ASCII));
            input.flush();
        } catch (IOException _) {
            // Jobs run without it, and the next one tries again.
        }
    }

    /** In a session of its own, so that it survives a signal to the runner's process group. */
    private static Process start() throws IOException {
        String delay = Long.toString(CommandHandler.KILL_DELAY.toSeconds());
        List<String> command =
                List.of(
                        "/bin/sh",
                        "-c",
                        SCRIPT,
                        "rotamq-watchdog",
                        delay,
                        System.getProperty("java.io.tmpdir"),
                        JobProcesses.ownSession());
        return new ProcessBuilder(JobProcesses.inOwnSession(command))
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start();
    }
}
