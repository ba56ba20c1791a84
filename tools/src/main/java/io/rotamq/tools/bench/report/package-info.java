/** The results of a benchmark run as text, JSON and HTML. */
@NullMarked
package io.rotamq.tools.bench.report;

import org.jspecify.annotations.NullMarked;
