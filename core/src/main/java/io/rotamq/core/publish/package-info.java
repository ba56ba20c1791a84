/**
 * The path of a message from its publisher to the subscribers; start at {@link
 * io.rotamq.core.publish.PublishPipeline}.
 */
@NullMarked
package io.rotamq.core.publish;

import org.jspecify.annotations.NullMarked;
