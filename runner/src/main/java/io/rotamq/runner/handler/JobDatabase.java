package io.rotamq.runner.handler;

import io.rotamq.worker.store.StoreIdentity;
import java.util.List;

/**
 * The database to which a handler writes, as the broker is told of it.
 *
 * @param replaced the ids of the databases whose place it may take
 */
public record JobDatabase(StoreIdentity identity, List<String> replaced) {}
