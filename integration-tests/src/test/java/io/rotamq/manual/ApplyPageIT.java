package io.rotamq.manual;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Pastes the commands of the page on {@code rotamq apply}, and compares their output. */
@Timeout(300)
class ApplyPageIT {
    @Test
    void everyCommandPrintsWhatThePageShows(@TempDir Path directory) throws IOException {
        try (Sandbox sandbox = new Sandbox(directory)) {
            Terminal terminal = sandbox.openTerminal();
            terminal.run(
                    "rotamq start >broker.log 2>&1 &\n"
                            + "until grep -q ready broker.log; do sleep 0.2; done");
            Page page = Page.read("docs/guides/apply.md");
            while (page.hasNext()) {
                terminal.run(page.next());
            }
        }
    }
}
