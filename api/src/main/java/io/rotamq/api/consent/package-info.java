/**
 * What a request would destroy, and the caller's consent to that. Every route that destroys a
 * number of things passes through {@link io.rotamq.api.consent.Consent}.
 */
@NullMarked
package io.rotamq.api.consent;

import org.jspecify.annotations.NullMarked;
