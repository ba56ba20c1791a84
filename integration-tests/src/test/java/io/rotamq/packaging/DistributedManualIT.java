package io.rotamq.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual is also read where there is no checkout. */
class DistributedManualIT {
    private static final Pattern LINK =
            Pattern.compile("]\\(((?:\\.\\./)*(?:examples|deploy)/[^)#]+)");

    @Test
    void theDistributionHasTheExamplesAndManifestsThatItsManualLinksTo() throws IOException {
        String jar = System.getProperty("rotamq.test.jar");
        assertThat(jar).as("the distribution, which Failsafe names").isNotNull();
        List<Path> targets = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of(jar).resolveSibling(".."))) {
            for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
                LINK.matcher(Files.readString(page))
                        .results()
                        .forEach(link -> targets.add(page.resolveSibling(link.group(1))));
            }
        }

        assertThat(targets).isNotEmpty().allSatisfy(target -> assertThat(target).exists());
    }
}
