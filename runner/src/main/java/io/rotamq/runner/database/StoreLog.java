package io.rotamq.runner.database;

import io.rotamq.worker.jdbc.JdbcStore;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Prints what the worker library's store has to say as lines of the runner, until it is closed. */
final class StoreLog extends Handler {
    private static final Logger STORE = Logger.getLogger(JdbcStore.class.getName());

    private final Consumer<String> log;

    private StoreLog(Consumer<String> log) {
        this.log = log;
    }

    static StoreLog to(Consumer<String> log) {
        StoreLog handler = new StoreLog(log);
        STORE.setUseParentHandlers(false);
        STORE.addHandler(handler);
        return handler;
    }

    @Override
    public void publish(LogRecord record) {
        log.accept(record.getMessage());
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        STORE.removeHandler(this);
    }
}
