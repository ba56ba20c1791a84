package io.rotamq.server.cli.mosquitto;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The options of one scope: the broker, a listener or a bridge. The last line with a key wins. */
final class Options {
    private final PathResolver paths;
    private final Map<String, Directive> byKey = new LinkedHashMap<>();
    private final List<Directive> undefined = new ArrayList<>();

    Options(PathResolver paths) {
        this.paths = paths;
    }

    /** Returns the line that this one overrides. */
    @Nullable Directive put(Directive line) {
        return put(line.key(), line);
    }

    /** The same for an option that has several names. */
    @Nullable Directive put(String key, Directive line) {
        return byKey.put(key, line);
    }

    /** Records a line that Mosquitto may or may not apply to this scope. */
    void addUndefined(Directive line) {
        undefined.add(line);
    }

    List<Directive> undefined() {
        return undefined;
    }

    @Nullable Directive get(String key) {
        return byKey.get(key);
    }

    boolean has(String key) {
        return byKey.containsKey(key);
    }

    List<Directive> all() {
        return List.copyOf(byKey.values());
    }

    boolean flag(String key, boolean otherwise) throws IOException {
        Directive line = get(key);
        return line == null ? otherwise : line.flag();
    }

    String word(String key, String otherwise) throws IOException {
        Directive line = get(key);
        return line == null ? otherwise : line.word();
    }

    @Nullable Path path(String key) throws IOException {
        Directive line = get(key);
        return line == null ? null : paths.resolve(line);
    }

    /** The lines of the file that an option names; null without the option. */
    @Nullable List<Directive> readFile(String key) throws IOException {
        Directive line = get(key);
        return line == null ? null : line.readNamedFile(paths);
    }
}
