package io.rotamq.server.cluster.digest;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cluster.digest.NodeFiles.Copy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which node is named and when, on a clock that the test moves. */
class LastingProblemsTest {
    private static final NodeFiles OLD = tokens(1_000, "admin", "revoked");
    private static final NodeFiles NEW = tokens(2_000, "admin");

    private final LastingProblems lasting = new LastingProblems();

    @Test
    void aForgottenNodeIsNamedAfterAMinuteAndUntilItsCopyIsEqual() {
        Map<String, NodeFiles> forgotten = Map.of("n1", NEW, "n2", NEW, "n3", OLD);

        assertThat(at(0, forgotten)).isEmpty();
        assertThat(at(59, forgotten)).isEmpty();
        assertThat(at(60, forgotten))
                .containsExactly(
                        new FileProblem(
                                "n3",
                                "tokens",
                                "differs",
                                "Its admin tokens in /conf/tokens differ from those of n1, n2,"
                                        + " which were changed later (2 here, 1 there)",
                                "Check which copy is right, and put it on every node."));
        assertThat(at(61, Map.of("n1", NEW, "n2", NEW, "n3", tokens(9_000, "admin")))).isEmpty();
    }

    @Test
    void aMomentOfAgreementBeginsANewMinute() {
        at(0, Map.of("n1", NEW, "n2", OLD));
        at(30, Map.of("n1", NEW, "n2", NEW));
        at(40, Map.of("n1", NEW, "n2", OLD));

        assertThat(at(99, Map.of("n1", NEW, "n2", OLD))).isEmpty();
        assertThat(named(at(100, Map.of("n1", NEW, "n2", OLD)))).containsExactly("n2");
    }

    @Test
    void furtherChangesOnEitherSideDoNotBeginANewMinute() {
        at(0, Map.of("n1", NEW, "n2", OLD));

        assertThat(named(at(60, Map.of("n1", NEW, "n2", tokens(3_000, "other")))))
                .containsExactly("n1");
    }

    @Test
    void theMajorityIsNamedIfOnlyOneNodeHasTheChange() {
        NodeFiles copiedAgain = tokens(3_000, "admin", "revoked");

        assertThat(named(afterAMinute(Map.of("n1", NEW, "n2", OLD, "n3", copiedAgain))))
                .containsExactly("n2", "n3");
    }

    @Test
    void amongCopiesOfOneAgeTheMinorityIsNamed() {
        List<FileProblem> problems =
                afterAMinute(Map.of("n1", tokens(1_000, "admin"), "n2", OLD, "n3", OLD));

        assertThat(named(problems)).containsExactly("n1");
        assertThat(problems.getFirst().text()).doesNotContain("later");
    }

    @Test
    void aNodeWithoutTheSettingIsNamedEvenBesideAnEmptyFile() {
        NodeFiles none = files(new Copy(null, Digest.NONE, 0, false, false));

        assertThat(afterAMinute(Map.of("n1", tokens(0), "n2", none, "n3", none)))
                .extracting(FileProblem::text)
                .hasSize(2)
                .containsOnly("It has no admin.tokens-file, unlike n1");
    }

    @Test
    void aNodeWithNoUseForTheFileIsNotCompared() {
        assertThat(afterAMinute(Map.of("n1", NEW, "n2", new NodeFiles(Map.of())))).isEmpty();
    }

    @Test
    void aBusyNodeStaysNamedAndALostOneDoesNot() {
        afterAMinute(Map.of("n1", NEW, "n2", OLD));

        assertThat(named(at(90, Map.of("n1", NEW)))).containsExactly("n2");
        assertThat(at(91, Map.of("n1", NEW))).isEmpty();
    }

    @Test
    void aFileThatIsNotInForceIsNamedAlthoughTheNodesAgree() {
        NodeFiles broken = files(new Copy("/conf/tokens", digest("admin"), 2_000, true, true));

        assertThat(at(0, Map.of("n1", NEW, "n2", broken))).isEmpty();
        assertThat(at(60, Map.of("n1", broken, "n2", broken)))
                .singleElement()
                .extracting(FileProblem::node, FileProblem::kind, FileProblem::text)
                .containsExactly(
                        "n2",
                        "not-in-force",
                        "The file /conf/tokens is missing or invalid, but the previous admin tokens"
                                + " are still in force");
    }

    private List<FileProblem> afterAMinute(Map<String, NodeFiles> answers) {
        at(0, answers);
        return at(60, answers);
    }

    private List<FileProblem> at(int second, Map<String, NodeFiles> answers) {
        return lasting.update(answers, Duration.ofSeconds(second).toNanos()).problems();
    }

    private static List<String> named(List<FileProblem> problems) {
        return problems.stream().map(FileProblem::node).toList();
    }

    private static NodeFiles tokens(long changedAt, String... names) {
        return files(new Copy("/conf/tokens", digest(names), changedAt, false, false));
    }

    private static Digest digest(String... names) {
        return Digest.ofSet(Stream.of(names).map(List::of));
    }

    private static NodeFiles files(Copy tokens) {
        return new NodeFiles(Map.of("tokens", tokens));
    }
}
