/** The files of the native libraries that the broker, its commands and the runner load. */
@Internal
@NullMarked
package io.rotamq.formats.jni;

import io.rotamq.formats.Internal;
import org.jspecify.annotations.NullMarked;
