package io.rotamq.worker.gate;

/**
 * The ordered step of a handler. Its writes through the transaction commit with the checkpoint.
 *
 * @param <V> the record, or the result of its preparation
 * @param <T> the store's transaction
 */
@FunctionalInterface
public interface Effect<V, T> {
    void apply(V value, T transaction) throws Exception;
}
