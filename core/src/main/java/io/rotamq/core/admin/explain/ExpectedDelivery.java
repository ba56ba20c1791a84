package io.rotamq.core.admin.explain;

import io.rotamq.core.admin.trace.MatchedSubscription;
import java.util.List;

/**
 * A PUBLISH that a client would get.
 *
 * @param identifiers as on the wire, repeats included
 * @param queued whether it would wait in the session first
 */
public record ExpectedDelivery(
        int qos,
        List<Integer> identifiers,
        List<MatchedSubscription> subscriptions,
        boolean retain,
        boolean queued) {}
