package io.rotamq.core.publish.index;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A binary min-heap whose elements store their own position, so that any of them can be removed or
 * reordered without a search or an allocation. Not thread-safe.
 */
public final class IndexedHeap<E> {
    /** The position of an element that is in no heap. */
    public static final int ABSENT = -1;

    private static final int SMALLEST = 4;

    /** The order of the elements, and where they store their position. */
    public interface Layout<E> extends Comparator<E> {
        int position(E element);

        void position(E element, int position);
    }

    private final Layout<E> layout;
    private @Nullable Object[] elements = new Object[SMALLEST];
    private int size;

    public IndexedHeap(Layout<E> layout) {
        this.layout = layout;
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /** The least element of a heap that is not empty. */
    public E first() {
        return get(0);
    }

    /** Adds the element, or reorders it if it is present and its key has changed. */
    public void put(E element) {
        int position = layout.position(element);
        if (position == ABSENT) {
            if (size == elements.length) {
                elements = Arrays.copyOf(elements, 2 * size);
            }
            position = size++;
        } else if (size == 1) {
            return;
        }
        sift(element, position);
    }

    /** Does nothing if the element is absent. */
    public void remove(E element) {
        int position = layout.position(element);
        if (position == ABSENT) {
            return;
        }
        layout.position(element, ABSENT);
        E last = get(--size);
        elements[size] = null;
        if (position < size) {
            sift(last, position);
        }
        if (size < elements.length / 16) {
            elements = Arrays.copyOf(elements, elements.length / 4);
        }
    }

    public long sum(ToIntFunction<E> value) {
        long sum = 0;
        for (int i = 0; i < size; i++) {
            sum += value.applyAsInt(get(i));
        }
        return sum;
    }

    /** A copy, least first. */
    public List<E> sorted() {
        List<E> all = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            all.add(get(i));
        }
        all.sort(layout);
        return all;
    }

    private void sift(E element, int start) {
        int at = start;
        while (at > 0 && layout.compare(element, get((at - 1) / 2)) < 0) {
            set(at, get((at - 1) / 2));
            at = (at - 1) / 2;
        }
        while (2 * at + 1 < size) {
            int child = 2 * at + 1;
            if (child + 1 < size && layout.compare(get(child + 1), get(child)) < 0) {
                child++;
            }
            if (layout.compare(element, get(child)) <= 0) {
                break;
            }
            set(at, get(child));
            at = child;
        }
        set(at, element);
    }

    private void set(int position, E element) {
        elements[position] = element;
        layout.position(element, position);
    }

    @SuppressWarnings("unchecked") // only set() writes elements
    private E get(int position) {
        return (E) Objects.requireNonNull(elements[position]);
    }
}
