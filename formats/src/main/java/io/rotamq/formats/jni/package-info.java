/** The files of the native libraries that the broker, its commands and the runner load. */
@NullMarked
package io.rotamq.formats.jni;

import org.jspecify.annotations.NullMarked;
