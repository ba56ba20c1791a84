/**
 * The broker's settings: one immutable record per section, with its keys, defaults and
 * documentation.
 */
@NullMarked
package io.rotamq.config.settings;

import org.jspecify.annotations.NullMarked;
