package io.rotamq.runner.handler;

import static java.nio.charset.StandardCharsets.US_ASCII;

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
 * again. It is a shell that is told their sessions, and acts when its input ends. Any thread.
 */
final class Watchdog {
    /** One for the whole process, whose end it waits for. */
    static final Watchdog INSTANCE = new Watchdog();

    /** Reads {@code + SESSION} and {@code - SESSION}. $1 is the delay of SIGKILL in seconds. */
    private static final String SCRIPT =
            """
            trap '' HUP INT TERM
            sessions=' '
            while read -r change id; do
              case $change$sessions in
                +*) sessions="$sessions$id " ;;
                *" $id "*) sessions="${sessions%% $id *} ${sessions#* $id }" ;;
              esac
            done
            signal() {
              name=$1 found=1
              for stat in /proc/[0-9]*/stat; do
                read -r line <"$stat" || continue
                set -- ${line##*) }
                case $1$sessions in
                  Z*) ;;
                  *" $4 "*) kill -s "$name" "${line%% *}" && found=0 ;;
                esac
              done
              return $found
            }
            [ "$sessions" != ' ' ] && signal TERM || exit 0
            seconds=$1
            while [ $((seconds -= 1)) -ge 0 ]; do
              sleep 1
              signal 0 || exit 0
            done
            for _ in 1 2 3 4 5; do signal KILL || break; done
            """;

    /** When process 1 ends, the kernel ends all others. */
    private final boolean needed =
            JobProcesses.haveSessions() && ProcessHandle.current().pid() != 1;

    private final Set<Long> sessions = new HashSet<>();
    private @Nullable Process shell;

    private Watchdog() {}

    synchronized void watch(Process command) {
        sessions.add(command.pid());
        tell("+ " + command.pid() + "\n");
    }

    synchronized void forget(Process command) {
        sessions.remove(command.pid());
        tell("- " + command.pid() + "\n");
    }

    /** Starts the shell unless it runs. Before a command, that shortens its unwatched time. */
    synchronized void prepare() {
        tell("");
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
                        sessions.stream()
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
        List<String> command = List.of("/bin/sh", "-c", SCRIPT, "rotamq-watchdog", delay);
        return new ProcessBuilder(JobProcesses.inOwnSession(command))
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start();
    }
}
