package io.rotamq.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A release must keep a public type for good unless it is marked, so none is public by accident.
 */
class InternalTypesTest {
    private static final Path RELEASES = Path.of("src/test/resources/compatibility");
    private static final Pattern TOP_LEVEL_TYPE = Pattern.compile("io[./]rotamq[\\w./]+");

    /** New types for users. They can leave this set once a release's list has them. */
    private static final Set<String> FOR_USERS = Set.of();

    @Test
    void everyPublicTypeIsReleasedMeantForUsersOrInternal() throws IOException {
        Set<String> released = releasedTypes();

        assertThat(
                        Production.CLASSES.stream()
                                .filter(JavaClass::isTopLevelClass)
                                .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                                .map(JavaClass::reflect)
                                .filter(type -> !isMarked(type) && !isMarked(type.getPackage()))
                                .map(Class::getName))
                .isNotEmpty()
                .filteredOn(name -> !released.contains(name) && !FOR_USERS.contains(name))
                .as("public types that need @Internal, on themselves or on their package")
                .isEmpty();
    }

    private static Set<String> releasedTypes() throws IOException {
        Set<String> types = new HashSet<>();
        try (DirectoryStream<Path> releases =
                Files.newDirectoryStream(RELEASES, Files::isDirectory)) {
            for (Path release : releases) {
                TOP_LEVEL_TYPE
                        .matcher(Files.readString(release.resolve("java-api.txt")))
                        .results()
                        .forEach(name -> types.add(name.group().replace('/', '.')));
            }
        }
        return types;
    }

    /** By name, since modules that do not know each other have their own annotation. */
    private static boolean isMarked(AnnotatedElement element) {
        return Stream.of(element.getAnnotations())
                .anyMatch(each -> each.annotationType().getSimpleName().equals("Internal"));
    }
}
