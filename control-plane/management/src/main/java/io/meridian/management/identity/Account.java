// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import io.meridian.metadata.AccessToken;
import io.meridian.proto.AccountRecord;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An account, from the configuration or from {@link StoredAccounts}.
 *
 * @param email a second name with which it can log in and be added to teams
 * @param key its key in the configuration
 * @param isReadOnly whether that key may change nothing
 */
public record Account(String name, Optional<String> email, Optional<AccessToken> key, boolean isReadOnly) {
    public static final Pattern EMAIL = Pattern.compile("[A-Za-z0-9._%+'-]{1,64}@[A-Za-z0-9.-]{1,189}");

    static Account of(AccountRecord stored) {
        return new Account(
                stored.getName(),
                Optional.of(stored.getEmail()).filter(email -> !email.isEmpty()),
                Optional.empty(),
                false);
    }

    /** The name that the API's e-mail fields show. */
    public String displayName() {
        return email.orElse(name);
    }

    public boolean isNamed(String text) {
        return name.equals(text) || email.filter(text::equalsIgnoreCase).isPresent();
    }
}
