/**
 * The checkpoint store on PostgreSQL and embedded SQLite: effect and checkpoint in one transaction.
 */
@NullMarked
package io.rotamq.worker.jdbc;

import org.jspecify.annotations.NullMarked;
