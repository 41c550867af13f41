// SPDX-License-Identifier: Apache-2.0
/**
 * Signed requests: HTTP Message Signatures (RFC 9421) with HMAC-SHA256, and Content-Digest (RFC 9530).
 *
 * <p>Start reading at {@link io.meridian.rest.signature.SignatureVerifier}.
 */
@NullMarked
package io.meridian.rest.signature;

import org.jspecify.annotations.NullMarked;
