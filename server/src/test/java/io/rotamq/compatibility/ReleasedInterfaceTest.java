package io.rotamq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Everything that the release offered is still there; additions are free. */
@Timeout(180)
class ReleasedInterfaceTest {
    @Test
    void settingsKeepTheirKeysAndDefaults() throws Exception {
        assertNothingLost("settings.txt", CommandSurface.settings());
    }

    @Test
    void settingsKeepTheirVariablesKeywordsAndRanges() throws Exception {
        assertThat(Release.lines("setting-values.txt"))
                .map(CommandSurface::refusal)
                .containsOnly("");
    }

    @Test
    void commandsKeepTheirFlags() throws Exception {
        assertNothingLost("flags.txt", CommandSurface.flags());
    }

    @Test
    void routesJsonFieldsMetricsAndExitStatusesRemain(@TempDir Path directory) throws Exception {
        assertNothingLost("running.txt", RunningSurface.probe(directory));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0070dc1", "95ac57b"})
    void modulesStillOfferWhatOtherModulesUsed(String release) throws Exception {
        assertThat(Release.lines(release, "java-api.txt"))
                .filteredOn(line -> !JavaApi.holds(line))
                .isEmpty();
    }

    @Test
    void aMissingClassAChangedSignatureAndANewAbstractMethodAreNoticed() {
        assertThat(
                        List.of(
                                "io.rotamq.core.Missing",
                                "io.rotamq.core.port.Clock millis:()I",
                                "io.rotamq.core.port.Clock requires other:()J"))
                .noneMatch(JavaApi::holds);
    }

    private static void assertNothingLost(String list, Set<String> current) throws IOException {
        assertThat(Release.lines(list))
                .filteredOn(line -> !current.contains(line))
                .as("lost from " + list)
                .isEmpty();
    }
}
