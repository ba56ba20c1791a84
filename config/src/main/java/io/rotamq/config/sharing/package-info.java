/** The options of share groups, and the rules that assign them in the file or at runtime. */
@Internal
@NullMarked
package io.rotamq.config.sharing;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
