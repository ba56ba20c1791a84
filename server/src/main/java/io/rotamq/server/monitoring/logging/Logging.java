package io.rotamq.server.monitoring.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import io.rotamq.config.settings.LogSettings;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * Sets up the log as configured. By hand and not from an XML file: the parser would take a good
 * part of the time that a start may take.
 */
public final class Logging {
    /** What clients and operators chose, and what is logged of it, cannot begin another line. */
    private static final String PATTERN =
            "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}:"
                    + " %replace(%msg){'[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]+', ' '}%n";

    private Logging() {}

    public static void configure(LogSettings settings) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        configure(context, settings);
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }

    /** Sets up a context that has no appender yet. */
    static void configure(LoggerContext context, LogSettings settings) {
        Encoder<ILoggingEvent> encoder =
                switch (settings.format()) {
                    case TEXT -> text();
                    case JSON -> new JsonEncoder();
                };
        encoder.setContext(context);
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(context);
        appender.setTarget("System.err");
        appender.setEncoder(encoder);
        appender.addFilter(new WarningLimiter());
        appender.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
        setLevel(context, settings.level());
    }

    /** Changes the level of the running log; no message is lost meanwhile. */
    public static void setLevel(LogSettings.Level level) {
        setLevel((LoggerContext) LoggerFactory.getILoggerFactory(), level);
    }

    /**
     * What libraries tell about their own start is of no use to an operator, nor are gRPC's stack
     * traces of every stranger that fails at TLS: the link counts those.
     */
    private static void setLevel(LoggerContext context, LogSettings.Level configured) {
        Level level = Level.valueOf(configured.name());
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(level);
        for (String library : List.of("io.grpc", "io.netty")) {
            context.getLogger(library).setLevel(level.equals(Level.INFO) ? Level.WARN : level);
        }
        // At debug it would print the requests to hooks, with their passwords.
        context.getLogger("org.apache.hc").setLevel(Level.ERROR);
        // So would Jetty, with the tokens. It also warns of each malformed request from a stranger.
        context.getLogger("org.eclipse.jetty")
                .setLevel(level.isGreaterOrEqual(Level.WARN) ? level : Level.WARN);
        for (String parser : List.of("http.HttpParser", "util.HostPort")) {
            context.getLogger("org.eclipse.jetty." + parser).setLevel(Level.ERROR);
        }
        // Kafka's client warns of every failed connection; the runner reports the outage once.
        context.getLogger("org.apache.kafka").setLevel(Level.OFF);
        // Ratis warns of each failed call to a node that is down; health reports that once.
        context.getLogger("org.apache.ratis")
                .setLevel(level.isGreaterOrEqual(Level.INFO) ? Level.ERROR : Level.INFO);
        context.getLogger("org.apache.ratis.server.leader.LogAppenderDaemon")
                .setLevel(level.isGreaterOrEqual(Level.WARN) ? level : Level.WARN);
    }

    private static PatternLayoutEncoder text() {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setPattern(PATTERN);
        return encoder;
    }
}
