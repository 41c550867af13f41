// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import io.meridian.metadata.AccessToken;
import java.util.Optional;

/**
 * An account from the configuration.
 *
 * @param email a second name with which it can log in and be added to teams
 * @param isReadOnly whether the configured key may change nothing
 */
public record Account(String name, Optional<String> email, AccessToken key, boolean isReadOnly) {
    /** The name that the API's e-mail fields show. */
    public String displayName() {
        return email.orElse(name);
    }

    public boolean isNamed(String text) {
        return name.equals(text) || email.filter(text::equalsIgnoreCase).isPresent();
    }
}
