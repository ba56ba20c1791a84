/**
 * {@code rotamq apply} and {@code export}. They are clients of the admin API, and are in this
 * module because they plan with the code that the broker decides with.
 */
@NullMarked
package io.rotamq.server.apply;

import org.jspecify.annotations.NullMarked;
