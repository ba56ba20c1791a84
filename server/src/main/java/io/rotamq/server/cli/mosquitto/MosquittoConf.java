package io.rotamq.server.cli.mosquitto;

import io.rotamq.formats.text.FileErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@code mosquitto.conf} with its includes, sorted into global, listener and bridge options.
 * Mosquitto keeps a current listener and bridge per file: each file starts at the default listener,
 * and an included file does not change that of the main file.
 */
final class MosquittoConf {
    private static final String NO_LISTENER =
            "no listener line precedes it in this file, so Mosquitto applies it to its default"
                    + " listener, which is imported only with a port or bind_address line";
    private static final String UNDEFINED =
            "Mosquitto can lose a listener's options after an include_dir that adds listeners, so"
                    + " its listener is disabled; move the line above the include_dir";

    private final PathResolver paths;
    private final Report report;
    private final Options global;
    private final Options defaultListener;
    private final List<Options> listeners = new ArrayList<>();
    private final List<MosquittoBridge> bridges = new ArrayList<>();
    private Options currentListener;
    private @Nullable MosquittoBridge currentBridge;
    private boolean perListener;

    private MosquittoConf(PathResolver paths, Report report) {
        this.paths = paths;
        this.report = report;
        this.global = new Options(paths);
        this.defaultListener = new Options(paths);
        this.currentListener = defaultListener;
    }

    static MosquittoConf read(PathResolver paths, Report report) throws IOException {
        MosquittoConf conf = new MosquittoConf(paths, report);
        for (Directive line : Directive.read(paths.configuration())) {
            if (line.key().equals("include_dir")) {
                conf.include(line);
            } else {
                conf.add(line);
            }
        }
        if (conf.listeners.isEmpty()
                || conf.defaultListener.has("port")
                || conf.defaultListener.has("bind_address")) {
            conf.listeners.addFirst(conf.defaultListener);
        } else {
            conf.defaultListener.all().forEach(line -> report.add(line, NO_LISTENER));
        }
        return conf;
    }

    Options global() {
        return global;
    }

    List<MosquittoListener> listeners() {
        return listeners.stream()
                .map(own -> new MosquittoListener(own, perListener ? own : global, global))
                .toList();
    }

    List<MosquittoBridge> bridges() {
        return bridges;
    }

    private void include(Directive line) throws IOException {
        Options outer = currentListener;
        MosquittoBridge outerBridge = currentBridge;
        for (Path file : includedFiles(line)) {
            currentListener = defaultListener;
            currentBridge = null;
            for (Directive inner : Directive.read(file)) {
                add(inner);
            }
        }
        currentListener = outer;
        currentBridge = outerBridge;
    }

    private List<Path> includedFiles(Directive line) throws IOException {
        Path directory = paths.resolve(line);
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(each -> each.getFileName().toString().matches("(?s).+\\.conf"))
                    .sorted(Comparator.comparing(MosquittoConf::sortKey))
                    .toList();
        } catch (IOException e) {
            throw line.error(
                    "cannot list " + directory + ": " + FileErrors.cause(e) + paths.hint(line));
        }
    }

    /** Mosquitto's order, A.conf, a.conf, B.conf: it compares bytes, and folds only ASCII. */
    private static String sortKey(Path file) {
        StringBuilder key = new StringBuilder();
        for (byte each : file.getFileName().toString().getBytes(StandardCharsets.UTF_8)) {
            char c = (char) Byte.toUnsignedInt(each);
            key.append(each < 0 ? c : Character.toUpperCase(c)).append(c);
        }
        return key.toString();
    }

    private void add(Directive line) throws IOException {
        switch (line.key()) {
            case "include_dir" -> report.add(line, "Mosquitto ignores it in an included file");
            case "listener" -> {
                currentListener = new Options(paths);
                listeners.add(currentListener);
                put(currentListener, line);
            }
            case "per_listener_settings" -> {
                if (line.flag() != perListener && hasSecurityOptions()) {
                    throw line.error("per_listener_settings must precede the security options");
                }
                perListener = line.flag();
            }
            default -> addOption(line);
        }
    }

    private boolean hasSecurityOptions() {
        return Stream.concat(Stream.of(global, defaultListener), listeners.stream())
                .flatMap(options -> options.all().stream())
                .anyMatch(line -> OptionKind.of(line.key()) == OptionKind.SECURITY);
    }

    private void addOption(Directive line) {
        switch (OptionKind.of(line.key())) {
            case SETTING, OTHER -> put(global, line);
            case LISTENER -> putInCurrentListener(line);
            case DEFAULT_LISTENER -> put(defaultListener, line);
            case SECURITY -> {
                if (perListener) {
                    putInCurrentListener(line);
                } else {
                    put(global, line);
                }
            }
            case BRIDGE -> putInCurrentBridge(line);
            case LOG ->
                    report.add(
                            line, "the log goes to standard error; see log.level and log.format");
            case STORE ->
                    report.add(line, "RotaMQ has its own store in node.data, which starts empty");
            case PROCESS -> report.add(line, "left to the service manager");
            case UNSUPPORTED -> report.add(line, "no equivalent");
        }
    }

    private void putInCurrentListener(Directive line) {
        // Mosquitto 2.0 points into its array of listeners, which moves when an include adds one.
        if (currentListener != defaultListener && currentListener != listeners.getLast()) {
            currentListener.addUndefined(line);
            report.add(line, UNDEFINED);
        } else {
            put(currentListener, line);
        }
    }

    private void putInCurrentBridge(Directive line) {
        if (line.key().equals("connection")) {
            currentBridge = new MosquittoBridge(line, paths);
            bridges.add(currentBridge);
        } else if (currentBridge == null) {
            report.add(line, "no connection line precedes it in this file");
        } else {
            reportSuperseded(currentBridge.add(line), line);
        }
    }

    private void put(Options scope, Directive line) {
        reportSuperseded(scope.put(line), line);
    }

    private void reportSuperseded(@Nullable Directive earlier, Directive line) {
        if (earlier != null && !earlier.text().equals(line.text())) {
            report.add(earlier, "superseded by " + line.location());
        }
    }
}
