package io.rotamq.compatibility;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.InvokeDynamicEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.constant.ClassDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The classes and members that one module's jar links to in another, and the worker library's
 * public API. One per line: {@code Class}, {@code Class member:descriptor}, {@code Class extends
 * Supertype}, or {@code Class requires methods} for a type that is implemented elsewhere. Whatever
 * is marked {@code @Internal}, or needs a type that is, is left out.
 */
final class JavaApi {
    private static final String REQUIRES = "requires";
    private static final String EXTENDS = "extends";
    private static final String WORKER_LIBRARY = "io/rotamq/worker/";
    private static final Pattern TYPE_NAME = Pattern.compile("io[./]rotamq[\\w./$]+");

    private final Set<String> lines = new TreeSet<>();
    private final Set<Class<?>> usedTypes = new HashSet<>();
    private final Set<ClassDesc> typesOfCurrentJar = new HashSet<>();

    private JavaApi() {}

    /** Reads the constant pools of the jars in a directory, which must be on the class path. */
    static Set<String> usedAcrossModules(Path lib) throws IOException {
        JavaApi api = new JavaApi();
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, "rotamq-*.jar")) {
            for (Path jar : jars) {
                api.scanJar(jar);
            }
        }
        api.usedTypes.forEach(api::supertypes);
        api.lines.removeIf(JavaApi::isInternal);
        return api.lines;
    }

    static boolean isInternal(String line) {
        List<String> words = List.of(line.split(" "));
        Class<?> type = load(words.getFirst());
        if (words.contains(REQUIRES)) {
            return isInternal(type);
        }
        return TYPE_NAME
                        .matcher(line)
                        .results()
                        .map(name -> load(name.group().replace('/', '.')))
                        .anyMatch(JavaApi::isInternal)
                || executables(type)
                        .anyMatch(
                                each -> isMarked(each) && signature(each).equals(words.getLast()));
    }

    private static boolean isInternal(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return isMarked(type) || (outer == null ? isMarked(type.getPackage()) : isInternal(outer));
    }

    /** By name, since the broker and the worker library each have such an annotation. */
    private static boolean isMarked(AnnotatedElement element) {
        return Stream.of(element.getAnnotations())
                .anyMatch(each -> each.annotationType().getSimpleName().equals("Internal"));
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

    private void scanJar(Path jar) throws IOException {
        List<ClassModel> classes = new ArrayList<>();
        try (FileSystem zip = FileSystems.newFileSystem(jar);
                Stream<Path> files = Files.walk(zip.getPath("/"))) {
            for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
                classes.add(ClassFile.of().parse(file));
            }
        }
        typesOfCurrentJar.clear();
        classes.forEach(model -> typesOfCurrentJar.add(model.thisClass().asSymbol()));
        classes.forEach(this::scan);
    }

    private void scan(ClassModel model) {
        if (model.thisClass().asInternalName().startsWith(WORKER_LIBRARY)) {
            offeredToUsers(load(model.thisClass().asInternalName().replace('/', '.')));
        }
        Stream.concat(model.superclass().stream(), model.interfaces().stream())
                .forEach(type -> foreign(type.asSymbol()).ifPresent(this::implemented));
        for (PoolEntry entry : model.constantPool()) {
            switch (entry) {
                case ClassEntry type -> foreign(type.asSymbol()).ifPresent(this::used);
                case MemberRefEntry member ->
                        foreign(member.owner().asSymbol())
                                .ifPresent(
                                        owner ->
                                                add(
                                                        owner,
                                                        member.name().stringValue()
                                                                + ":"
                                                                + member.type().stringValue()));
                case InvokeDynamicEntry lambda ->
                        foreign(lambda.typeSymbol().returnType()).ifPresent(this::implemented);
                default -> {}
            }
        }
    }

    private void offeredToUsers(Class<?> type) {
        for (Class<?> each = type; each != null; each = each.getEnclosingClass()) {
            if (!Modifier.isPublic(each.getModifiers())) {
                return;
            }
        }
        used(type);
        Stream.<Executable[]>of(type.getConstructors(), type.getMethods())
                .flatMap(Stream::of)
                .filter(member -> member.getDeclaringClass().getName().startsWith("io.rotamq."))
                .forEach(member -> add(type, signature(member)));
        if (type.isInterface() && !type.isSealed()) {
            implemented(type);
        }
    }

    /** A caller may pass a type wherever one of its supertypes is expected. */
    private void supertypes(Class<?> type) {
        Stream.concat(
                        usedTypes.stream(),
                        Stream.of(AutoCloseable.class, Exception.class, RuntimeException.class))
                .filter(supertype -> !supertype.equals(type) && supertype.isAssignableFrom(type))
                .forEach(supertype -> add(type, EXTENDS + " " + supertype.getName()));
    }

    /** The use of a constant is inlined and leaves only its class, so all of them count. */
    private void used(Class<?> type) {
        usedTypes.add(type);
        lines.add(type.getName());
        Stream.of(type.getFields())
                .filter(field -> Modifier.isStatic(field.getModifiers()))
                .forEach(
                        field ->
                                add(
                                        type,
                                        field.getName()
                                                + ":"
                                                + field.getType().descriptorString()));
    }

    private void implemented(Class<?> type) {
        abstractMethods(type).forEach(method -> add(type, method));
        add(
                type,
                abstractMethods(type)
                        .sorted()
                        .collect(Collectors.joining(" ", REQUIRES + " ", "")));
    }

    private void add(Class<?> type, String member) {
        lines.add(type.getName() + " " + member);
    }

    private Optional<Class<?>> foreign(ClassDesc type) {
        String descriptor = type.descriptorString();
        return descriptor.startsWith("Lio/rotamq/") && !typesOfCurrentJar.contains(type)
                ? Optional.of(load(type.packageName() + "." + type.displayName()))
                : Optional.empty();
    }

    private static Class<?> load(String name) {
        Class<?> sameModule = name.startsWith("java.") ? Object.class : JavaApi.class;
        return Class.forName(sameModule.getModule(), name);
    }

    private static Stream<String> abstractMethods(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> Modifier.isAbstract(method.getModifiers()))
                .map(JavaApi::signature);
    }

    private static Stream<String> members(Class<?> type) {
        return Stream.concat(
                executables(type).map(JavaApi::signature),
                Stream.of(type.getFields())
                        .map(field -> field.getName() + ":" + field.getType().descriptorString()));
    }

    private static Stream<Executable> executables(Class<?> type) {
        return Stream.<Executable[]>of(
                        type.getConstructors(), type.getMethods(), Object.class.getMethods())
                .flatMap(Stream::of);
    }

    private static String signature(Executable member) {
        Class<?> result = member instanceof Method method ? method.getReturnType() : void.class;
        String name = member instanceof Method ? member.getName() : "<init>";
        return name
                + ":"
                + MethodType.methodType(result, member.getParameterTypes()).descriptorString();
    }
}
