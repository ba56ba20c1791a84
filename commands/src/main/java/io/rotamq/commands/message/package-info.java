/**
 * The commands that send and show messages: {@code publish}, {@code subscribe} and {@code
 * retained}.
 */
@NullMarked
package io.rotamq.commands.message;

import org.jspecify.annotations.NullMarked;
