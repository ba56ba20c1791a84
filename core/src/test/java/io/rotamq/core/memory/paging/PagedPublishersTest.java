package io.rotamq.core.memory.paging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.GroupSettings.StrategyName;
import org.junit.jupiter.api.Test;

class PagedPublishersTest {
    @Test
    void forgetsTheLeastRecentClientBeyondItsCapacity() {
        PagedPublishers publishers = new PagedPublishers(2 * 16 * 400);
        publishers.follow(StrategyName.STICKY);
        Publisher busy = publishers.take("busy", 1);
        Publisher quiet = publishers.take("quiet", 2);
        assertThat(publishers.take("busy", 3)).isSameAs(busy);

        publishers.take("third", 4);

        assertThat(publishers.take("busy", 5)).isSameAs(busy);
        assertThat(publishers.take("quiet", 6)).isNotSameAs(quiet);
    }
}
