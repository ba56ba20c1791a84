package io.rotamq.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.replication.raft.RatisInternals;
import java.io.IOException;
import java.lang.reflect.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Resolves the names by which the product reaches into libraries, which the compiler cannot check.
 * They are read from the sources, so a new one is covered too.
 */
class ReflectedNamesTest {
    private static final ClassLoader LOADER = ReflectedNamesTest.class.getClassLoader();
    private static final Pattern CLASS_NAME =
            Pattern.compile(
                    "\"((?!io\\.rotamq)(?:com|io|org|sun)(?:\\.[a-z]\\w*)+\\.[A-Z][\\w$]*)\"");
    private static final Pattern PUBLIC_MEMBER =
            Pattern.compile("\\.get(?:Method|Field)\\(\\s*\"(\\w+)\"");
    private static final Pattern OTHER_LOOKUP =
            Pattern.compile(
                    "\\.get(?:Method|Field)\\((?!\\s*[\")])|getDeclared(?:Method|Field)|setAccessible|privateLookupIn");

    /** The product's code, by file. */
    private static final Map<Path, String> SOURCES = new HashMap<>();

    @BeforeAll
    static void readSources() throws IOException {
        try (Stream<Path> modules = Files.list(Path.of(".."))) {
            for (Path root : modules.map(each -> each.resolve("src/main/java")).toList()) {
                if (Files.exists(root)) {
                    read(root);
                }
            }
        }
    }

    private static void read(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
                SOURCES.put(file, Files.readString(file));
            }
        }
    }

    @Test
    void everyClassThatIsNamedInAStringExists() {
        assertThat(SOURCES.values().stream().flatMap(code -> find(CLASS_NAME, code)))
                .isNotEmpty()
                .allSatisfy(ReflectedNamesTest::load);
    }

    @Test
    void everyPublicMemberBelongsToAClassThatItsPackageNames() {
        List<Path> reflecting = filesWith(PUBLIC_MEMBER);

        assertThat(reflecting).isNotEmpty();
        for (Path file : reflecting) {
            assertThat(find(PUBLIC_MEMBER, SOURCES.get(file)))
                    .as("%s", file)
                    .isSubsetOf(membersOfClassesNamedIn(file.getParent()));
        }
    }

    @Test
    void everyPrivateMemberIsOneThatANodeChecksAtItsStart() {
        assertThat(filesWith(OTHER_LOOKUP))
                .map(file -> file.getFileName().toString())
                .containsExactly("RatisInternals.java");
        assertThatCode(() -> RatisInternals.check(LOADER)).doesNotThrowAnyException();
    }

    @Test
    void aRatisThatLacksAMemberIsRefusedByThatName() {
        ClassLoader changed =
                new ClassLoader(LOADER) {
                    @Override
                    public Class<?> loadClass(String name) throws ClassNotFoundException {
                        return name.endsWith("Updater") ? Object.class : super.loadClass(name);
                    }
                };

        assertThatThrownBy(() -> RatisInternals.check(changed))
                .hasMessageContainingAll("this version of Ratis", "stopIndex");
    }

    private static List<Path> filesWith(Pattern pattern) {
        return SOURCES.entrySet().stream()
                .filter(source -> pattern.matcher(source.getValue()).find())
                .map(Map.Entry::getKey)
                .toList();
    }

    private static List<String> membersOfClassesNamedIn(Path folder) {
        return SOURCES.entrySet().stream()
                .filter(source -> source.getKey().getParent().equals(folder))
                .flatMap(source -> find(CLASS_NAME, source.getValue()))
                .map(ReflectedNamesTest::load)
                .<Member>flatMap(type ->
                        Stream.concat(Stream.of(type.getMethods()), Stream.of(type.getFields())))
                .map(Member::getName)
                .toList();
    }

    private static Stream<String> find(Pattern pattern, String code) {
        return pattern.matcher(code).results().map(match -> match.group(1));
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, LOADER);
        } catch (ClassNotFoundException e) {
            throw new AssertionError("no library has " + name, e);
        }
    }
}
