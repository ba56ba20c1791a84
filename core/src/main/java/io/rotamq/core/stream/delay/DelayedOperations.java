package io.rotamq.core.stream.delay;

import io.rotamq.core.admin.trace.TraceEvent.Step;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.Meter;
import io.rotamq.core.stream.model.Callback;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers {@link DelayedRequest}s. A message whose release has begun is no longer found. */
final class DelayedOperations {
    private final DelayedRows rows;
    private final Releaser releaser;
    private final Meter meter;

    DelayedOperations(DelayedRows rows, Releaser releaser, Meter meter) {
        this.rows = rows;
        this.releaser = releaser;
        this.meter = meter;
    }

    void handle(DelayedRequest request, Callback<DelayedReply> then) {
        switch (request.action()) {
            case TOTALS -> then.done(reply(List.of(), null));
            case LIST -> scan(request, then.after(page -> list(page, request.limit(), then)));
            case CANCEL ->
                    scan(request, then.after(page -> cancel(page.messages(), page.next(), then)));
            case CANCEL_ONE ->
                    rows.get(
                            request.from(),
                            then.after(found -> cancel(select(found, request), null, then)));
        }
    }

    /** Begins behind the released messages, whose tombstones would slow it. */
    private void scan(DelayedRequest request, Callback<DelayedRows.Page> then) {
        DelayedId first = releaser.first();
        rows.scan(
                request.from().compareTo(first) > 0 ? request.from() : first,
                null,
                then.after(page ->
                        then.done(
                                new DelayedRows.Page(
                                        select(page.messages(), request), page.next()))));
    }

    private List<DelayedMessage> select(List<DelayedMessage> found, DelayedRequest request) {
        return found.stream()
                .filter(each -> request.selects(each) && !releaser.isReleased(each))
                .toList();
    }

    private void list(DelayedRows.Page page, int limit, Callback<DelayedReply> then) {
        List<DelayedMessage> found = page.messages();
        then.done(
                reply(
                        found.stream()
                                .limit(limit)
                                .map(each -> DelayedReply.Listed.of(each, rows.clock()))
                                .toList(),
                        found.size() > limit ? found.get(limit).id() : page.next()));
    }

    private void cancel(
            List<DelayedMessage> chosen, @Nullable DelayedId next, Callback<DelayedReply> then) {
        if (chosen.isEmpty()) {
            then.done(reply(List.of(), next));
            return;
        }
        int uncertain = (int) chosen.stream().filter(releaser::mayBeDelivered).count();
        int cancelled = chosen.size() - uncertain;
        rows.remove(
                chosen,
                then.after(_ -> {
                    chosen.forEach(releaser::cancelled);
                    meter.add(Counter.DELAYED_CANCELLED, chosen.size());
                    for (int i = 0; i < chosen.size() && meter.tracer().isOn(); i++) {
                        chosen.get(i).trace(meter.tracer(), Step.CANCEL, "by an operator");
                    }
                    then.done(new DelayedReply(totals(), List.of(), cancelled, next, uncertain));
                }));
    }

    private DelayedReply reply(List<DelayedReply.Listed> listed, @Nullable DelayedId next) {
        return new DelayedReply(totals(), listed, 0, next, 0);
    }

    private DelayedReply.Totals totals() {
        QueueState state = rows.state();
        return new DelayedReply.Totals(
                state.messages(),
                state.bytes(),
                releaser.overdueMillis(),
                state.term(),
                rows.clock().now());
    }
}
