package io.rotamq.tools.gate;

import picocli.CommandLine.Command;

/** Internal: {@code rotamq gate}, which only groups its subcommands. */
@Command(
        name = "gate",
        description = "List and resume the devices that a Java worker's gate has stopped.",
        subcommands = {ListCommand.class, ResumeCommand.class})
public final class GateCommand {}
