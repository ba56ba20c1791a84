/**
 * How an operator sees what the broker does: its {@code status}, {@code metrics} and their {@code
 * history}, the machine's {@code resources}, {@code logging}, each {@code loss}, and {@code
 * explain} with its traces.
 */
@NullMarked
package io.rotamq.server.monitoring;

import org.jspecify.annotations.NullMarked;
