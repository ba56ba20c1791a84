package io.rotamq.testkit.process;

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How to run one build of {@code rotamq}. The process that it starts becomes the JVM. */
public final class BrokerLauncher {
    private static final Pattern READY = Pattern.compile("RotaMQ \\S+ ready: (.*)\n");
    private static final Pattern ENDPOINT = Pattern.compile("(\\w+) ([\\d.]+):(\\d+)");

    /** From the JVM options to the command that stands for {@code rotamq}. */
    private final UnaryOperator<List<String>> program;

    private BrokerLauncher(UnaryOperator<List<String>> program) {
        this.program = program;
    }

    /** The launcher script of a checkout or of an unpacked distribution. */
    public static BrokerLauncher in(Path directory) {
        Path script =
                Stream.of("rotamq", "bin/rotamq")
                        .map(directory.toAbsolutePath()::resolve)
                        .filter(Files::isRegularFile)
                        .findFirst()
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        directory + " has neither rotamq nor bin/rotamq"));
        return new BrokerLauncher(options ->
                Commands.of("env", "ROTAMQ_JAVA_OPTS=" + String.join(" ", options), script));
    }

    /** Compiled classes, with the JVM options of the checkout's distribution. */
    public static BrokerLauncher ofClasses(Path root, String classPath) {
        Path defaults = root.toAbsolutePath().resolve("server/src/main/dist/jvm.options");
        return new BrokerLauncher(options ->
                Commands.jdk(
                        "java",
                        "@" + defaults,
                        options,
                        "-cp",
                        classPath,
                        "io.rotamq.server.cli.Main"));
    }

    /** A main class on the class path of a test, in a JVM that is tuned for a short life. */
    public static BrokerLauncher forTests(Class<?> main) {
        return new BrokerLauncher(options ->
                Commands.java(
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        // Netty encrypts each TLS key into a key store in memory.
                        "-Dkeystore.pkcs12.keyPbeIterationCount=1",
                        "-Xmx" + System.getProperty("rotamq.test.heap", "256m"),
                        testClassPathOptions(),
                        options,
                        main.getName()));
    }

    /**
     * Failsafe names the server jar of a distribution built from the current sources. Its jars then
     * come first, and its AOT cache halves the cost of a start.
     */
    private static List<String> testClassPathOptions() {
        String distribution = System.getProperty("rotamq.test.jar");
        if (distribution == null) {
            return List.of("-cp", Commands.classPath());
        }
        Path jar = Path.of(distribution);
        // Looking up a resource opens every jar, so those of the test libraries are left out.
        String fixtures =
                Stream.of(Commands.classPath().split(File.pathSeparator))
                        .filter(entry ->
                                entry.endsWith("test-classes") || entry.endsWith("-tests.jar"))
                        .collect(Collectors.joining(File.pathSeparator));
        return List.of(
                "@" + jar.resolveSibling("jvm.options"),
                // A short-lived process gains nothing from compiling early.
                "-XX:CompileThresholdScaling=3",
                "-XX:CompileCommand=CompileThresholdScaling,*::*,1.0",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-AOTReplayTraining",
                Boolean.getBoolean("rotamq.full")
                        ? "-XX:+BytecodeVerificationRemote"
                        : "-XX:-BytecodeVerificationRemote",
                "-XX:+UseTransparentHugePages",
                "-XX:AOTCache=" + jar.resolveSibling("rotamq.aot"),
                "-cp",
                jar + File.pathSeparator + fixtures);
    }

    /**
     * If the arguments have a cluster's settings, uses the AOT cache that {@code ./check} trains on
     * a cluster node. Only for a launcher from {@link #forTests}.
     */
    public BrokerLauncher withCacheFor(List<String> arguments) {
        String cache = System.getProperty("rotamq.test.node-cache");
        return cache != null && arguments.stream().anyMatch(each -> each.contains("cluster."))
                ? withJavaOptions(List.of("-XX:AOTCache=" + cache))
                : this;
    }

    /** Runs it through a program that executes its arguments, such as nsenter; may be empty. */
    public BrokerLauncher through(List<String> wrapper) {
        return new BrokerLauncher(options -> Commands.of(wrapper, program.apply(options)));
    }

    /** Adds JVM options, which override earlier ones. */
    public BrokerLauncher withJavaOptions(List<String> more) {
        return new BrokerLauncher(options -> program.apply(Commands.of(more, options)));
    }

    /** The command line for these arguments of {@code rotamq}, as in {@link Commands#of}. */
    public List<String> command(Object... arguments) {
        return Commands.of(program.apply(List.of()), Commands.of(arguments));
    }

    /** Turns KEY=VALUE pairs into options. Those that are options already stay as they are. */
    public static List<String> settings(List<String> settings) {
        return settings.stream()
                .map(each -> each.startsWith("--") ? each : "--set=" + each)
                .toList();
    }

    /** A broker's listeners by the names in its ready line, such as mqtt; empty until then. */
    public static Map<String, InetSocketAddress> listeners(Child broker) throws IOException {
        Matcher line = READY.matcher(broker.output());
        return line.find() ? parse(line.group(1)) : Map.of();
    }

    /** The same once it is ready. Throws IllegalStateException if it exits instead. */
    public static Map<String, InetSocketAddress> awaitListeners(Child broker) {
        return parse(broker.awaitOutput(READY.pattern()).group(1));
    }

    private static Map<String, InetSocketAddress> parse(String endpoints) {
        Map<String, InetSocketAddress> listeners = new HashMap<>();
        for (Matcher found = ENDPOINT.matcher(endpoints); found.find(); ) {
            listeners.put(
                    found.group(1),
                    InetSocketAddress.createUnresolved(
                            found.group(2), Integer.parseInt(found.group(3))));
        }
        return listeners;
    }
}
