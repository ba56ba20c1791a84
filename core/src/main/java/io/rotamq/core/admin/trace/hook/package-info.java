/** Turns the steps of sessions and groups into trace events; called only while a trace runs. */
@NullMarked
package io.rotamq.core.admin.trace.hook;

import org.jspecify.annotations.NullMarked;
