package io.rotamq.storage;

import io.rotamq.core.port.StoreException;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.RocksDBException;

/**
 * Keeps the database from being closed while threads use it. A call to a closed RocksDB would crash
 * the JVM instead of throwing.
 */
final class CloseGuard {
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private boolean closed;

    /** An operation on the open database. */
    interface Operation<T> {
        T run() throws RocksDBException;
    }

    /**
     * Runs an operation; several may run concurrently.
     *
     * @throws StoreException if the database is closed
     */
    <T> T run(Operation<T> operation) throws RocksDBException {
        lock.readLock().lock();
        try {
            if (closed) {
                throw new StoreException("the store is closed");
            }
            return operation.run();
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Waits for running operations, and keeps others waiting while it reopens the database. */
    void reopen(Database database) throws RocksDBException {
        lock.writeLock().lock();
        try {
            database.reopen();
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Waits for running operations, then runs the action; false if already closed. */
    boolean close(Runnable action) {
        lock.writeLock().lock();
        try {
            if (closed) {
                return false;
            }
            closed = true;
            action.run();
            return true;
        } finally {
            lock.writeLock().unlock();
        }
    }
}
