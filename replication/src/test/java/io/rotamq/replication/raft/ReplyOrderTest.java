package io.rotamq.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReplyOrderTest {
    private final ReplyOrder replies = new ReplyOrder();

    @Test
    void theSecondOfTwoFollowersIsLateAlsoOnceItHasCaughtUp() {
        assertThat(replies.isLate("b", 7, 3)).isFalse();
        assertThat(replies.isLate("a", 7, 3)).isTrue();

        assertThat(replies.isLate("b", 7, 3)).isFalse();
        assertThat(replies.isLate("a", 7, 3)).isTrue();
    }

    @Test
    void aLateFollowerTakesThePlaceOfOneThatHasStalled() {
        replies.isLate("a", 7, 3);
        assertThat(replies.isLate("b", 5, 3)).isTrue();

        assertThat(replies.isLate("b", 8, 3)).isFalse();
        assertThat(replies.isLate("b", 9, 3)).isFalse();
        assertThat(replies.isLate("a", 9, 3)).isTrue();
    }

    @Test
    void theOnlyFollowerIsNeverLate() {
        assertThat(replies.isLate("a", 1, 2)).isFalse();
        assertThat(replies.isLate("a", 2, 2)).isFalse();
    }

    @Test
    void fiveVotersNeedTwoFollowers() {
        assertThat(replies.isLate("a", 3, 5)).isFalse();
        assertThat(replies.isLate("b", 3, 5)).isFalse();
        assertThat(replies.isLate("c", 3, 5)).isTrue();
        assertThat(replies.isLate("d", 3, 5)).isTrue();
    }
}
