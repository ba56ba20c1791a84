/** Tests of {@code rotamq qualify} against RotaMQ, directly and through a faulty proxy. */
@NullMarked
package io.rotamq.qualify;

import org.jspecify.annotations.NullMarked;
