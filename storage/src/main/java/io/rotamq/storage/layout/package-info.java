/** How a log is laid out in RocksDB: its keys, its chunks of records and its cursors. */
@Internal
@NullMarked
package io.rotamq.storage.layout;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
