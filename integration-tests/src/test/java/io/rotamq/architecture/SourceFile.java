package io.rotamq.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Java source of any module. Rules about tests read sources, because no class path has the tests
 * of every module.
 *
 * @param name qualified
 * @param references the types that its code names; one that it does not import counts as being in
 *     its own package
 */
record SourceFile(String name, boolean isAbstract, Set<String> references) {
    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?s)/\\*.*?\\*/|//[^\n]*|\"{3}.*?\"{3}|'\\\\?.'|\"(?:[^\"\\\\]++|\\\\.)*+\""
                            + "|((?:[a-z][a-z0-9]*+\\.)*+)([A-Z]\\w*)[\\w.]*|[\\w.]+");

    /** Reads {@code src/main} or {@code src/test} of every module. */
    static List<SourceFile> readAll(String sourceSet) {
        List<SourceFile> all = new ArrayList<>();
        try (Stream<Path> modules = Files.list(Path.of(".."))) {
            Stream<Path> roots = modules.map(each -> each.resolve("src/" + sourceSet + "/java"));
            for (Path root : roots.filter(Files::exists).toList()) {
                try (Stream<Path> files = Files.walk(root)) {
                    for (Path file : files.filter(f -> f.toString().endsWith(".java")).toList()) {
                        String path = root.relativize(file).toString().replace(".java", "");
                        all.add(parse(path.replace('/', '.'), Files.readString(file)));
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return all;
    }

    private static SourceFile parse(String name, String code) {
        String ownPackage = name.substring(0, name.lastIndexOf('.') + 1);
        Map<String, String> imported = new HashMap<>();
        Set<String> references = new HashSet<>();
        for (Matcher token = TOKEN.matcher(code); token.find(); ) {
            String type = token.group(2);
            if (type == null) {
                continue;
            }
            if (token.group(1).isEmpty()) {
                references.add(imported.getOrDefault(type, ownPackage) + type);
            } else {
                imported.put(type, token.group(1));
                references.add(token.group(1) + type);
            }
        }
        return new SourceFile(
                name,
                code.contains("abstract class " + name.substring(ownPackage.length())),
                references);
    }
}
