package io.rotamq.worker.gate;

import io.rotamq.worker.event.Printable;

/** A bootstrap, preparation or effect failed, and its transaction was rolled back. */
public final class HandlerException extends RuntimeException {
    HandlerException(String subject, Exception cause) {
        super("the handler failed on " + subject + ": " + Printable.withCauses(cause), cause);
    }
}
