package io.rotamq.server.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The manual's steps from the previous release are those that the doctor knows. */
class UpgradePageTest {
    private static final Path PAGE = Path.of("../docs/operations/upgrading.md");

    @Test
    void thePageHasExactlyTheDeclaredSteps() throws IOException {
        String page = Files.readString(PAGE);
        int start = page.indexOf("\n### ", page.indexOf("\n## From "));
        String expected =
                page.substring(0, start) + tables() + page.substring(page.indexOf("\n## ", start));
        if (System.getProperty("reference.write") != null) {
            Files.writeString(PAGE, expected);
        }

        assertThat(Files.readString(PAGE))
                .as("%s is out of date; run this test with -Dreference.write", PAGE)
                .isEqualTo(expected);
    }

    @Test
    void eachStepHasANameOfItsOwn() {
        assertThat(UpgradeStep.all().map(UpgradeStep::name))
                .doesNotHaveDuplicates()
                .allMatch(name -> name.matches("[a-z0-9-]+"));
    }

    private static String tables() {
        StringBuilder text = new StringBuilder();
        for (UpgradeStep.Section section : UpgradeStep.Section.ALL) {
            text.append("\n### ").append(section.title());
            text.append("\n\n| Step | If you | Then |\n|---|---|---|\n");
            for (UpgradeStep step : section.steps()) {
                text.append(
                        "| `%s` | %s | %s |\n"
                                .formatted(step.name(), step.condition(), step.remedy()));
            }
        }
        return text.toString();
    }
}
