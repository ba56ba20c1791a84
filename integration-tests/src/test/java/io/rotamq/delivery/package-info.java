/**
 * Delivery to non-shared subscriptions, over real sockets: sessions, QoS 2, retained messages and
 * wills.
 */
@NullMarked
package io.rotamq.delivery;

import org.jspecify.annotations.NullMarked;
