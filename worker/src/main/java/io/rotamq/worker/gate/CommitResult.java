package io.rotamq.worker.gate;

import io.rotamq.worker.event.Event;
import java.util.List;

/**
 * The result of one transaction.
 *
 * @param outcomes one per record, in the order given
 * @param released parked records that are now next; they stay in the store until they commit
 */
public record CommitResult(List<Outcome> outcomes, List<Event> released) {}
