package io.rotamq.core.worker.lease;

/**
 * One connection of a worker that has a lease.
 *
 * @param worker names its process
 * @param connection the number of its claim, so a later connection has a greater one
 */
public record LeaseId(long worker, long connection) {}
