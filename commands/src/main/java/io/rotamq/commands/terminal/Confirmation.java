package io.rotamq.commands.terminal;

import java.io.Console;
import java.util.Locale;
import java.util.Optional;

/** Asks the person at a terminal before something that cannot be undone. */
public final class Confirmation {
    private final Console console;

    private Confirmation(Console console) {
        this.console = console;
    }

    /** Empty for a script, which nobody would answer. */
    @SuppressWarnings("SystemConsoleNull") // the Javadoc allows null
    public static Optional<Confirmation> ofTerminal() {
        return Optional.ofNullable(System.console())
                .filter(Console::isTerminal)
                .map(Confirmation::new);
    }

    /** Anything but yes is no. */
    public boolean ask(String question) {
        String answer = console.readLine("%s [y/N] ", question);
        return answer != null && answer.strip().toLowerCase(Locale.ROOT).matches("y|yes");
    }
}
