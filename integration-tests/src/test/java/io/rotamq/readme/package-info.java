/** The README's pool. */
package io.rotamq.readme;
