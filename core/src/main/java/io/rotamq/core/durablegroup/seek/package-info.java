/** Moving a durable group in its stream: seeks, replays, and the jobs that a seek has dropped. */
@NullMarked
package io.rotamq.core.durablegroup.seek;

import org.jspecify.annotations.NullMarked;
