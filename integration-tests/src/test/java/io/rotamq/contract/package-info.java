/**
 * The rules that plain and durable groups have in common. Every case runs over real sockets against
 * each type of group, on a standalone broker and on three nodes.
 */
@NullMarked
package io.rotamq.contract;

import org.jspecify.annotations.NullMarked;
