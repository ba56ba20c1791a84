/** The mark of what the library and the tools do not offer to users. */
@NullMarked
package io.rotamq.worker.annotation;

import org.jspecify.annotations.NullMarked;
