package io.rotamq.core.plaingroup.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PublisherTest {
    private final Publisher publisher = new Publisher("p");

    @Test
    void keepsACursorForEachStrategy() {
        Strategy one = new RoundRobin();
        Strategy other = new RoundRobin();
        PublisherCursor first = publisher.cursor(one);
        assertThat(publisher.cursor(other)).isNotSameAs(first);
        assertThat(publisher.cursor(one)).isSameAs(first);
    }

    @Test
    void forgetsGroupsThatEnded() {
        List<Strategy> lasting = new ArrayList<>();
        List<PublisherCursor> bookmarks = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            Strategy strategy = new RoundRobin();
            PublisherCursor bookmark = publisher.cursor(strategy);
            if (i % 1_000 == 0) {
                lasting.add(strategy);
                bookmarks.add(bookmark);
            } else {
                strategy.retire();
            }
        }
        assertThat(publisher.cursors()).isLessThan(200);
        for (int i = 0; i < lasting.size(); i++) {
            assertThat(publisher.cursor(lasting.get(i))).isSameAs(bookmarks.get(i));
        }
    }
}
