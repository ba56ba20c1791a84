package io.rotamq.runner.gate;

import picocli.CommandLine.Command;

/** {@code rotamq gate}, which only groups its subcommands. */
@Command(
        name = "gate",
        description =
                "List and resume the devices that the worker gate of the Java library has stopped.",
        subcommands = {ListCommand.class, ResumeCommand.class})
public final class GateCommand {}
