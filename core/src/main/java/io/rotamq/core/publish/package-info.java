/**
 * The path of a message from its publisher to the subscribers; start at {@link
 * io.rotamq.core.publish.PublishPipeline}.
 *
 * <p>Beneath it are the matching of topics ({@code route}, {@code index}), {@code retained}
 * messages, and the reading of a payload's field ({@code json}).
 */
@NullMarked
package io.rotamq.core.publish;

import org.jspecify.annotations.NullMarked;
