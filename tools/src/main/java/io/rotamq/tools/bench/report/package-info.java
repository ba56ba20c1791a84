/** The results of a benchmark run as text, JSON and HTML. */
@Internal
@NullMarked
package io.rotamq.tools.bench.report;

import io.rotamq.worker.annotation.Internal;
import org.jspecify.annotations.NullMarked;
