package io.rotamq.worker.store;

import io.rotamq.worker.event.Message;

/** A message that was stored for an operator instead of being applied. */
public record DeadLetter(long id, String reason, Message message) {}
