package io.rotamq.commands.terminal;

import io.rotamq.formats.text.FileErrors;
import java.io.PrintWriter;
import java.util.Map;

/**
 * What a command reads from and writes to, apart from files.
 *
 * @param environment the variables of the process
 * @param out for results
 * @param err for messages
 * @param password prompts for a password
 */
public record CommandContext(
        Map<String, String> environment,
        PrintWriter out,
        PrintWriter err,
        PasswordPrompt password) {

    /** Prints to standard error, prefixed with the program's name. */
    public void printError(Exception failure) {
        printError(FileErrors.describe(failure));
    }

    public void printError(String message) {
        err.println("rotamq: " + Table.escapeControls(message));
    }

    public void warn(String message) {
        printError("warning: " + message);
    }
}
