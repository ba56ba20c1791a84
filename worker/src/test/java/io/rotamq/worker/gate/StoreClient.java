package io.rotamq.worker.gate;

import com.zaxxer.hikari.HikariDataSource;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.jdbc.JdbcOptions;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.jdbc.JdbcTransaction;
import org.jspecify.annotations.Nullable;

/** A store as an application opens it, with the pool that it borrows from, if any. */
record StoreClient(JdbcStore store, @Nullable HikariDataSource pool) implements AutoCloseable {
    enum Source {
        URL,
        DATA_SOURCE
    }

    static StoreClient open(Source source, String url) {
        return source == Source.URL ? new StoreClient(JdbcStore.open(url), null) : on(pool(url));
    }

    static StoreClient on(HikariDataSource pool) {
        return new StoreClient(JdbcStore.open(pool, JdbcOptions.DEFAULT), pool);
    }

    /** A pool of one connection, so that the store always gets the one that was used before. */
    static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(1);
        return pool;
    }

    Gate<JdbcTransaction> gate(Effect<Event, JdbcTransaction> effect) {
        return Gate.ordered(store, Bootstrap.startAt(1)).build(effect);
    }

    @Override
    public void close() {
        store.close();
        if (pool != null) {
            pool.close();
        }
    }
}
