/** Search and keyset paging for the lists of the admin API. */
@NullMarked
package io.rotamq.api.paging;

import org.jspecify.annotations.NullMarked;
