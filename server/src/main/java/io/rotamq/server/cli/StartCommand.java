package io.rotamq.server.cli;

import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.config.ConfigurationSource;
import io.rotamq.config.LoadedConfiguration;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.config.settings.StoreSettings;
import io.rotamq.server.RestartingBroker;
import io.rotamq.server.RunningBroker;
import io.rotamq.server.StartException;
import io.rotamq.server.monitoring.logging.Logging;
import io.rotamq.server.node.reload.Reloader;
import io.rotamq.server.node.tuning.HeapTrimmer;
import io.rotamq.server.node.tuning.MemoryMargin;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs the broker until it is told to stop. */
@Command(
        name = "start",
        description = {
            "Starts the broker and runs until SIGTERM or SIGINT.",
            "SIGHUP reloads users, ACL, sharing rules, certificates and log level.",
            "When it accepts connections it prints one line on standard output; the log goes to"
                    + " standard error."
        })
final class StartCommand implements Callable<Integer> {
    private final BrokerStarter starter;
    private final StopSignal stopSignal;
    private final CommandContext context;

    @Mixin private ConfigurationOptions options = new ConfigurationOptions();

    StartCommand(BrokerStarter starter, StopSignal stopSignal, CommandContext context) {
        this.starter = starter;
        this.stopSignal = stopSignal;
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        ConfigurationSource source;
        LoadedConfiguration loaded;
        try {
            source = options.source(context.environment());
            loaded = source.load();
        } catch (ConfigurationException e) {
            context.printError(e);
            return ExitStatus.USAGE;
        }
        Configuration configuration = loaded.configuration();
        Logging.configure(configuration.log());
        Logger log = LoggerFactory.getLogger(StartCommand.class);
        options.warnings(loaded).forEach(log::warn);
        StoreSettings storage = configuration.storage();
        MemoryMargin.warning(storage.enabled() ? storage.writeBuffers() + storage.blockCache() : 0)
                .ifPresent(log::warn);
        Reloader reloader = new Reloader(source);
        stopSignal.onHangup(reloader::reload);
        stopSignal.arm();
        RunningBroker broker;
        try {
            broker = RestartingBroker.start(starter::start, configuration);
        } catch (StartException e) {
            context.printError(e);
            return ExitStatus.FAILED;
        }
        SecuritySettings security = broker.inForce(configuration.security());
        boolean isOpen = security.allowAnonymous() == SecuritySettings.AllowAnonymous.TRUE;
        security.notice().ifPresent(isOpen ? log::warn : log::info);
        reloader.attach(broker);
        context.out().println(readyLine(broker));
        context.out().flush();
        try (var _ = HeapTrimmer.start()) {
            stopSignal.await();
        }
        reloader.detach();
        log.info("Stopping");
        broker.stop();
        log.info("Stopped");
        return ExitStatus.OK;
    }

    private static String readyLine(RunningBroker broker) {
        return broker.endpoints().stream()
                .map(RunningBroker.Endpoint::toString)
                .collect(Collectors.joining(", ", "RotaMQ " + Version.text() + " ready: ", ""));
    }
}
