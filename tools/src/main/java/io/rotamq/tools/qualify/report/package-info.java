/** The results of a qualification, and the files written from them. */
@NullMarked
package io.rotamq.tools.qualify.report;

import org.jspecify.annotations.NullMarked;
