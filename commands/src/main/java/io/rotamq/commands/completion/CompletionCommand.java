package io.rotamq.commands.completion;

import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.Table;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code rotamq completion}. Its script asks the program at each press of the Tab key. */
@Command(
        name = "completion",
        description = {
            "Prints a completion script for bash and zsh.",
            "Load it with: source <(rotamq completion)"
        })
public final class CompletionCommand implements Runnable {
    /**
     * Names are users' text, so the shell quotes them and never expands them. Bash replaces only
     * what follows the last = or colon of a word.
     */
    private static final String SCRIPT =
            """
            # Completion of rotamq, for bash and zsh. Load it with: source <(rotamq completion)
            if [ -n "${ZSH_VERSION:-}" ]; then
                autoload -U +X compinit && compinit
                autoload -U +X bashcompinit && bashcompinit
            fi

            _complete_rotamq() {
                local line=${COMP_LINE:0:${COMP_POINT:-${#COMP_LINE}}} word kept= candidate
                word=${line##*[[:space:]]}
                [ -z "${ZSH_VERSION:-}" ] && kept=${word%"${word##*[=:]}"}
                COMPREPLY=()
                while IFS= read -r candidate; do
                    COMPREPLY+=("$(printf %q "${candidate#"$kept"}")")
                    case $candidate in *[=:]) compopt -o nospace 2>/dev/null ;; esac
                done < <("${COMP_WORDS[0]}" completion --line="$line" 2>/dev/null)
            }

            complete -o default -F _complete_rotamq rotamq
            """;

    private enum Shell {
        BASH,
        ZSH
    }

    private final CommandContext context;
    private final Candidates candidates;

    @Parameters(arity = "0..1", paramLabel = "SHELL", description = "bash or zsh.")
    @SuppressWarnings("UnusedVariable") // one script serves both; other shells are refused
    private Shell shell = Shell.BASH;

    @Option(names = "--line", hidden = true)
    private @Nullable String line;

    /**
     * @param names of all commands
     * @param commands builds the program with the one command of that name
     */
    public CompletionCommand(
            CommandContext context, List<String> names, Function<String, CommandLine> commands) {
        this.context = context;
        this.candidates = new Candidates(context, names, commands);
    }

    @Override
    public void run() {
        if (line == null) {
            context.out().print(SCRIPT);
            return;
        }
        candidates.of(line).stream()
                .filter(each -> Table.escapeControls(each).equals(each))
                .forEach(context.out()::println);
    }
}
