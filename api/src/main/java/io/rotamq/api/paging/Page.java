package io.rotamq.api.paging;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** One page of a list; {@code total} counts the matches on all pages. */
public record Page(
        List<?> items, long total, @Nullable String nextCursor, List<String> unreachable) {}
