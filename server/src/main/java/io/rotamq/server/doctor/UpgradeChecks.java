package io.rotamq.server.doctor;

import io.rotamq.config.Assignment;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.core.port.StoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lists the upgrade steps that apply to a configuration and its data directory. Only reads. */
public final class UpgradeChecks {
    private static final String CHECK = "upgrade";
    private static final String PAGE = "docs/operations/upgrading.md";
    private static final int EXAMPLES = 5;

    private final WrittenSettings settings;

    /** Fails only for a configuration that the previous release would have refused too. */
    public UpgradeChecks(
            @Nullable Path file, Map<String, String> environment, List<Assignment> commandLine)
            throws ConfigurationException {
        this.settings = WrittenSettings.read(file, environment, commandLine);
    }

    /** Whether there is a store, and an earlier release was the last to start on it. */
    public boolean isDue() {
        return hasStore() && ReleaseMark.isOfEarlierRelease(settings.data());
    }

    public void run(Consumer<Finding> report) {
        StoredState stored = readStore(report);
        Installation installation =
                new Installation(settings, stored == null ? new StoredState() : stored);
        List<UpgradeStep> open = new ArrayList<>();
        for (UpgradeStep step : UpgradeStep.all().toList()) {
            List<String> evidence = step.evidence().apply(installation).distinct().toList();
            if (!evidence.isEmpty()) {
                report.accept(applies(step, evidence));
            } else if (stored == null || step.possible().test(installation)) {
                open.add(step);
            }
        }
        report.accept(Finding.note(CHECK, "files cannot tell whether these apply; see " + PAGE));
        open.forEach(step -> report.accept(Finding.note(CHECK, headline(step))));
    }

    /** Null if the store is unknown, so that no step can be ruled out. */
    private @Nullable StoredState readStore(Consumer<Finding> report) {
        if (!settings.isOn("storage.enabled")) {
            return new StoredState();
        }
        if (!hasStore()) {
            report.accept(
                    Finding.warning(
                            CHECK,
                            settings.data() + " has no store, so only the settings were examined",
                            "name the broker's data directory with --data"));
            return null;
        }
        try {
            return StoredState.read(store());
        } catch (StoreException e) {
            report.accept(
                    Finding.warning(
                            CHECK,
                            "only the settings were examined: " + e.getMessage(),
                            "run the doctor as the broker's user, on a store that opens"));
            return null;
        }
    }

    private boolean hasStore() {
        return Files.isDirectory(store());
    }

    private Path store() {
        return settings.data().resolve("store");
    }

    private static Finding applies(UpgradeStep step, List<String> evidence) {
        String found = String.join("; ", evidence.stream().limit(EXAMPLES).toList());
        if (evidence.size() > EXAMPLES) {
            found += "; and " + (evidence.size() - EXAMPLES) + " more";
        }
        return Finding.warning(CHECK, headline(step) + ". Found: " + found, plain(step.remedy()));
    }

    private static String headline(UpgradeStep step) {
        String condition = plain(step.condition());
        return "%s: if you %c%s"
                .formatted(
                        step.name(),
                        Character.toLowerCase(condition.charAt(0)),
                        condition.substring(1));
    }

    /** Keeps the quotes of code, which set commands off from the sentence. */
    private static String plain(String markdown) {
        return markdown.replaceAll("\\[([^]]+)]\\([^)]+\\)", "$1").replace("**", "");
    }
}
