package io.rotamq.commands.remote;

import io.rotamq.commands.terminal.CommandContext;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command with so many options, or so much output, that it is a class and not a method. */
public abstract class ApiCommand extends RemoteCommand implements Callable<Integer> {
    @Mixin private AdminOptions admin = new AdminOptions();

    protected ApiCommand(CommandContext context) {
        super(context);
    }

    /** Sends the requests and prints the result. */
    protected abstract void execute(AdminClient broker) throws AdminClient.Failed;

    @Override
    public Integer call() {
        return run(admin, this::execute);
    }
}
