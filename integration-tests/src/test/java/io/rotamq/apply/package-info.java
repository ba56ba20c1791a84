/** {@code rotamq apply} and {@code export}, which keep groups and streams in a file. */
package io.rotamq.apply;
