/** Which drops are losses of acknowledged messages, and who has suffered them in the last hour. */
@NullMarked
package io.rotamq.core.admin.loss;

import org.jspecify.annotations.NullMarked;
