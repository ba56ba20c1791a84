package io.rotamq.server.doctor;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A change since the previous release that a user can notice. The manual's page and the doctor's
 * findings both come from these declarations. The texts are Markdown.
 *
 * @param condition who is affected; it continues "If you"
 * @param evidence what in an installation shows that the step applies
 * @param possible whether it may apply although nothing shows it, as through scripts or clients
 */
record UpgradeStep(
        String name,
        String condition,
        String remedy,
        Function<Installation, Stream<String>> evidence,
        Predicate<Installation> possible) {

    /** The steps under one heading of the page. */
    record Section(String title, List<UpgradeStep> steps) {
        static final List<Section> ALL =
                List.of(
                        new Section("Before the new release starts", StartSteps.ALL),
                        new Section("Clusters", ClusterSteps.ALL),
                        new Section("Access", AccessSteps.ALL),
                        new Section("Durable groups and streams", GroupSteps.ALL),
                        new Section("Sessions, plain groups and clients", ClientSteps.ALL),
                        new Section("The runner and the packages", WorkerSteps.ALL),
                        new Section("Limits of the ports", ListenerSteps.ALL),
                        new Section("Scripts and operation", ScriptSteps.ALL));
    }

    static Stream<UpgradeStep> all() {
        return Section.ALL.stream().flatMap(section -> section.steps().stream());
    }

    /** A step of which files cannot tell. The lines of the remedy are joined. */
    static UpgradeStep step(String name, String condition, String remedy) {
        return new UpgradeStep(
                name, condition, remedy.strip().replace('\n', ' '), _ -> Stream.empty(), _ -> true);
    }

    /** It applies exactly where this finds something, unless {@link #orPossiblyIf} follows. */
    UpgradeStep shownBy(Function<Installation, Stream<String>> found) {
        return new UpgradeStep(name, condition, remedy, found, _ -> false);
    }

    /** Files can rule it out, but not confirm it. */
    UpgradeStep onlyIf(Predicate<Installation> test) {
        return orPossiblyIf(test);
    }

    UpgradeStep orPossiblyIf(Predicate<Installation> test) {
        return new UpgradeStep(name, condition, remedy, evidence, test);
    }

    UpgradeStep orPossibly() {
        return orPossiblyIf(_ -> true);
    }

    static Stream<String> when(boolean found, String evidence) {
        return found ? Stream.of(evidence) : Stream.empty();
    }
}
