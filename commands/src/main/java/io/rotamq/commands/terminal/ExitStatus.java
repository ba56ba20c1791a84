package io.rotamq.commands.terminal;

/** The exit statuses of all commands. */
public final class ExitStatus {
    public static final int OK = 0;

    /** The broker could not start, or failed while running. */
    public static final int FAILED = 1;

    /** The command line or the configuration is wrong; nothing was started. */
    public static final int USAGE = 2;

    private ExitStatus() {}
}
