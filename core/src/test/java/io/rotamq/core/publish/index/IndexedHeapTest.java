package io.rotamq.core.publish.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class IndexedHeapTest {
    private static final int ELEMENTS = 200;

    private final int[] keys = new int[ELEMENTS];
    private final int[] positions = new int[ELEMENTS];

    @Test
    void ordersLikeASortedSetWhileItGrowsAndShrinks() {
        Arrays.fill(positions, IndexedHeap.ABSENT);
        IndexedHeap<Integer> heap = new IndexedHeap<>(new ByKey());
        TreeSet<Integer> model = new TreeSet<>(new ByKey());
        Random random = new Random(1);
        for (int step = 0; step < 21_000; step++) {
            int element = random.nextInt(ELEMENTS);
            boolean growing = step / 2_000 % 2 == 0;
            model.remove(element);
            if (growing && random.nextInt(4) > 0) {
                keys[element] = random.nextInt(1_000);
                model.add(element);
                heap.put(element);
            } else {
                heap.remove(element);
            }
            assertThat(heap.size()).isEqualTo(model.size());
            if (!model.isEmpty()) {
                assertThat(heap.first()).isEqualTo(model.first());
            }
        }
        assertThat(heap.sorted()).isNotEmpty().containsExactlyElementsOf(model);
    }

    private final class ByKey implements IndexedHeap.Layout<Integer> {
        @Override
        public int compare(Integer a, Integer b) {
            return keys[a] != keys[b] ? Integer.compare(keys[a], keys[b]) : a.compareTo(b);
        }

        @Override
        public int position(Integer element) {
            return positions[element];
        }

        @Override
        public void position(Integer element, int position) {
            positions[element] = position;
        }
    }
}
