package io.rotamq.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.backup.Protocol.Report;
import io.rotamq.server.backup.Protocol.StoreState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CutTest {
    private static Report leader(long position, long term) {
        return report(new StoreState("slot-0", "g", 3, position, term, true, false));
    }

    private static Report follower(long position, long term) {
        return report(new StoreState("slot-0", "g", 3, position, term, false, false));
    }

    private static Report report(StoreState... stores) {
        return new Report(List.of(stores), "");
    }

    private static StoreState unreplicated(String node) {
        return new StoreState("node-" + node, "", 1, 0, 0, true, false);
    }

    @Test
    void aFollowerInSyncCopiesTheStoreAsOfTheLeadersPosition() {
        Cut cut = Cut.of(Map.of("a", follower(7, 2), "b", leader(9, 2)), List.of("c"), "a");

        assertThat(cut.parts()).containsExactly(new Cut.Part("slot-0", 9, "a"));
        assertThat(cut.warnings()).isEmpty();
    }

    @Test
    void theLeaderCopiesItForAFollowerThatIsFarBehind() {
        Cut cut = Cut.of(Map.of("a", follower(7, 2), "b", leader(900, 2)), List.of(), "a");

        assertThat(cut.parts()).containsExactly(new Cut.Part("slot-0", 900, "b"));
    }

    @Test
    void warnsWithoutALeaderOrAMajorityOrAfterALaterElection() {
        for (Map<String, Report> reports :
                List.of(
                        Map.of("a", follower(7, 2), "b", follower(9, 2)),
                        Map.of("b", leader(9, 2)),
                        Map.of("a", follower(7, 3), "b", leader(9, 2)))) {
            Cut cut = Cut.of(reports, List.of("c"), "a");

            assertThat(cut.parts()).containsExactly(new Cut.Part("slot-0", 9, "b"));
            assertThat(cut.warnings()).singleElement().asString().contains("may lack", "slot-0");
        }
    }

    @Test
    void namesTheStoresThatOnlySilentNodesHave() {
        StoreState elsewhere = new StoreState("slot-1", "g", 0, -1, 0, false, false);

        Cut cut = Cut.of(Map.of("a", report(unreplicated("a"), elsewhere)), List.of("b"), "a");

        assertThat(cut.parts()).containsExactly(new Cut.Part("node-a", 0, "a"));
        assertThat(cut.warnings()).singleElement().asString().contains("lacks slot-1, node-b");
    }

    @Test
    void aStoreThatIsNoLongerReplicatedComesFromItsNode() {
        StoreState outdated = new StoreState("node-b", "g", 3, 50, 2, true, false);

        Cut cut =
                Cut.of(
                        Map.of("a", report(outdated), "b", report(unreplicated("b"))),
                        List.of(),
                        "a");

        assertThat(cut.parts()).containsExactly(new Cut.Part("node-b", 0, "b"));
    }
}
