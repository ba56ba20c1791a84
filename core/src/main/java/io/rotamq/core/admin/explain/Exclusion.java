package io.rotamq.core.admin.explain;

import org.jspecify.annotations.Nullable;

/**
 * Why a delivery would not happen.
 *
 * @param reason {@code no_local}, {@code no_session} or the label of a drop reason
 * @param filter the subscription concerned; null if it is not about one
 */
public record Exclusion(String reason, @Nullable String filter, String text) {}
