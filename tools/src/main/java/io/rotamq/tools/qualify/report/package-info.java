/** The results of a qualification, and the files written from them. */
@Internal
@NullMarked
package io.rotamq.tools.qualify.report;

import io.rotamq.worker.annotation.Internal;
import org.jspecify.annotations.NullMarked;
