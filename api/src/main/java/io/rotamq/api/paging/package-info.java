/** Search and keyset paging for the lists of the admin API. */
@Internal
@NullMarked
package io.rotamq.api.paging;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
