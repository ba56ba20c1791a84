/** How a log is laid out in RocksDB: its keys, its chunks of records and its cursors. */
@NullMarked
package io.rotamq.storage.layout;

import org.jspecify.annotations.NullMarked;
