package io.rotamq.core.admin.explain;

import java.util.List;
import java.util.Map;

/**
 * What a message would mean for one session.
 *
 * @param shared by group: the delivery if the group chooses this client
 */
public record SessionExplanation(
        boolean connected,
        List<ExpectedDelivery> deliveries,
        Map<String, ExpectedDelivery> shared,
        List<Exclusion> excluded) {}
