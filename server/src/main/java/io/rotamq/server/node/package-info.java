/**
 * What a running node looks after by itself: its {@code clock}, its {@code disk}, the {@code
 * reload} of its configuration, and the {@code tuning} of its process.
 */
@NullMarked
package io.rotamq.server.node;

import org.jspecify.annotations.NullMarked;
