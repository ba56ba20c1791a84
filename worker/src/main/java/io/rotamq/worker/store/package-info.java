/** The checkpoint store port and its in-memory implementation. */
@NullMarked
package io.rotamq.worker.store;

import org.jspecify.annotations.NullMarked;
