/** The settings of bridges to other brokers. */
@NullMarked
package io.rotamq.config.bridge;

import org.jspecify.annotations.NullMarked;
