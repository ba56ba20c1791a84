package io.rotamq.api.paging;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Selects one page from unordered items in a single pass, holding no more than the page. */
public final class PageCollector<T> {
    private final PageRequest request;
    private final NavigableMap<String, T> page = new TreeMap<>();
    private long total;

    /** The page's last key, once an item has fallen beyond it. */
    private @Nullable String end;

    public PageCollector(PageRequest request) {
        this.request = request;
    }

    public void add(String key, T item) {
        total++;
        if (key.compareTo(request.after()) <= 0 || (end != null && key.compareTo(end) > 0)) {
            return;
        }
        page.put(key, item);
        if (page.size() > request.limit()) {
            page.pollLastEntry();
            end = page.lastKey();
        }
    }

    /** Ends the page no later than a partial page that is merged into it; null does nothing. */
    public void endAt(@Nullable String key) {
        if (key != null && (end == null || key.compareTo(end) < 0)) {
            page.tailMap(key, false).clear();
            end = key;
        }
    }

    /** Null on the last page. */
    public @Nullable String end() {
        return end;
    }

    public List<T> items() {
        return List.copyOf(page.values());
    }

    public long total() {
        return total;
    }

    public @Nullable String nextCursor() {
        return end == null ? null : PageRequest.cursor(end);
    }
}
