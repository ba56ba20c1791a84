package io.rotamq.core.admin.trace.hook;

import io.rotamq.core.admin.trace.EventBuilder;
import io.rotamq.core.admin.trace.TraceEvent;
import io.rotamq.core.admin.trace.TraceEvent.Field;
import io.rotamq.core.admin.trace.TraceEvent.Step;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.core.plaingroup.strategy.Candidate;
import io.rotamq.core.plaingroup.strategy.DispatchAttempt;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records a group's choice of a worker. */
public final class GroupTrace {
    private static final int MAX_LISTED = 10;

    private GroupTrace() {}

    /** Records an attempt; {@code chosen} is null if no worker took the message. */
    public static void chose(
            Tracer tracer,
            String group,
            StrategyName strategy,
            Message message,
            @Nullable Candidate chosen,
            DispatchAttempt attempt) {
        String client = chosen == null ? null : chosen.recipient().clientId();
        boolean watched = tracer.watches(message, client);
        for (int i = 0; i < attempt.skippedCount() && !watched; i++) {
            watched = tracer.watches(message, attempt.skipped(i).recipient().clientId());
        }
        if (!watched) {
            return;
        }
        EventBuilder event = tracer.event(Step.CHOOSE).message(message).group(group).client(client);
        List<TraceEvent.PassedOver> listed = new ArrayList<>();
        for (int i = 0; i < attempt.skippedCount(); i++) {
            String worker = attempt.skipped(i).recipient().clientId();
            event.involving(worker);
            if (i < MAX_LISTED) {
                listed.add(new TraceEvent.PassedOver(worker, TraceEvent.label(attempt.reason(i))));
            }
        }
        event.with(Field.STRATEGY, strategy)
                .with(Field.PASSED_OVER, listed)
                .with(Field.COUNT, attempt.skippedCount())
                .record();
    }
}
