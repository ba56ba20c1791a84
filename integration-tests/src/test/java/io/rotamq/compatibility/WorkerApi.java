package io.rotamq.compatibility;

import io.rotamq.worker.Worker;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The worker library's API as the manual shows it: the types and members that its code names, and
 * the types that those take or return. One per line: {@code Class}, {@code Class
 * member:descriptor}, {@code Class extends Supertype}, or {@code Class requires methods} for an
 * interface that users implement.
 */
final class WorkerApi {
    private static final String REQUIRES = "requires";
    private static final String EXTENDS = "extends";
    private static final List<String> PAGES =
            List.of("guides/workers.md", "guides/worker-gaps.md", "reference/worker-library.md");
    private static final Pattern CODE = Pattern.compile("(?s)```java.*?```|`[^`\n]+`");

    private final Set<String> words = new HashSet<>();
    private final Set<String> lines = new TreeSet<>();

    private WorkerApi() {}

    /** The library's jar must be on the class path. */
    static Set<String> shownIn(Path docs) throws Exception {
        WorkerApi api = new WorkerApi();
        for (String page : PAGES) {
            CODE.matcher(Files.readString(docs.resolve(page)))
                    .results()
                    .forEach(code -> api.words.addAll(List.of(code.group().split("\\W+"))));
        }
        Path jar =
                Path.of(Worker.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        for (Class<?> type : typesOf(jar)) {
            if (api.words.contains(type.getSimpleName())) {
                api.add(type);
            }
        }
        return api.lines;
    }

    /** Whether code that needs this line still links and runs against the class path. */
    static boolean holds(String line) {
        List<String> words = List.of(line.split(" "));
        Class<?> type = load(words.getFirst());
        if (type == null || !Modifier.isPublic(type.getModifiers())) {
            return false;
        }
        if (words.contains(REQUIRES)) {
            return abstractMethods(type).allMatch(words::contains);
        }
        if (words.contains(EXTENDS)) {
            Class<?> supertype = load(words.getLast());
            return supertype != null && supertype.isAssignableFrom(type);
        }
        return words.size() == 1 || members(type).anyMatch(words.get(1)::equals);
    }

    private static List<Class<?>> typesOf(Path jar) throws IOException {
        List<Class<?>> types = new ArrayList<>();
        try (FileSystem zip = FileSystems.newFileSystem(jar);
                Stream<Path> files = Files.walk(zip.getPath("io"))) {
            files.map(Path::toString)
                    .filter(file -> file.endsWith(".class"))
                    .map(file -> load(file.replace(".class", "").replace('/', '.')))
                    .forEach(types::add);
        }
        return types;
    }

    private void add(Class<?> type) {
        if (!isOfLibrary(type)
                || !Modifier.isPublic(type.getModifiers())
                || !lines.add(type.getName())) {
            return;
        }
        Stream.of(AutoCloseable.class, RuntimeException.class)
                .filter(supertype -> supertype.isAssignableFrom(type))
                .forEach(supertype -> add(type, EXTENDS + " " + supertype.getName()));
        Stream.of(type.getFields())
                .filter(field -> words.contains(field.getName()))
                .forEach(field -> add(type, signature(field)));
        executables(type).filter(this::isShown).forEach(member -> add(type, member));
        if (type.isInterface() && !type.isSealed()) {
            abstractMethods(type).forEach(method -> add(type, method));
            String methods = abstractMethods(type).sorted().collect(Collectors.joining(" "));
            add(type, (REQUIRES + " " + methods).strip());
        }
    }

    private void add(Class<?> type, Executable member) {
        add(type, signature(member));
        Stream.of(member.getParameterTypes()).forEach(this::add);
        add(result(member));
    }

    private void add(Class<?> type, String member) {
        lines.add(type.getName() + " " + member);
    }

    private boolean isShown(Executable member) {
        Class<?> owner = member.getDeclaringClass();
        return isOfLibrary(owner)
                && words.contains(
                        member instanceof Method ? member.getName() : owner.getSimpleName());
    }

    private static boolean isOfLibrary(Class<?> type) {
        return type.getName().startsWith(Worker.class.getPackageName());
    }

    private static @Nullable Class<?> load(String name) {
        Class<?> sameModule = name.startsWith("java.") ? Object.class : Worker.class;
        return Class.forName(sameModule.getModule(), name);
    }

    private static Stream<String> abstractMethods(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> Modifier.isAbstract(method.getModifiers()))
                .map(WorkerApi::signature);
    }

    private static Stream<String> members(Class<?> type) {
        return Stream.concat(
                executables(type).map(WorkerApi::signature),
                Stream.of(type.getFields()).map(WorkerApi::signature));
    }

    private static Stream<Executable> executables(Class<?> type) {
        return Stream.concat(Stream.of(type.getConstructors()), Stream.of(type.getMethods()));
    }

    private static Class<?> result(Executable member) {
        return member instanceof Method method ? method.getReturnType() : void.class;
    }

    private static String signature(Field field) {
        return field.getName() + ":" + field.getType().descriptorString();
    }

    private static String signature(Executable member) {
        return (member instanceof Method ? member.getName() : "<init>")
                + ":"
                + MethodType.methodType(result(member), member.getParameterTypes())
                        .descriptorString();
    }
}
