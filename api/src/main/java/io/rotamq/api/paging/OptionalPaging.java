package io.rotamq.api.paging;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Search and paging for lists whose clients expect every item unless they give a limit. */
public final class OptionalPaging {
    private OptionalPaging() {}

    /** A response with the page under {@code field}. Each item must have a unique name. */
    public static <T> Map<String, ?> page(
            ApiRequest request,
            String field,
            List<T> items,
            Function<T, String> name,
            Function<T, ?> view)
            throws ApiException {
        PageRequest asked = PageRequest.of(request, Integer.MAX_VALUE);
        PageCollector<T> page = new PageCollector<>(asked);
        for (T item : items) {
            String key = name.apply(item);
            if (asked.matches(key)) {
                page.add(key, item);
            }
        }
        Map<String, @Nullable Object> response = new LinkedHashMap<>();
        response.put(field, page.items().stream().map(view).toList());
        response.put("total", page.total());
        response.put("next-cursor", page.nextCursor());
        return response;
    }
}
