// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.signin;

import java.util.Set;

/**
 * A person, as the provider has described them.
 *
 * @param email in lower case; empty unless it is verified
 */
record Identity(String issuer, String subject, String email, Set<String> groups) {}
