// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import io.meridian.metadata.AccessToken;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The accounts of this node's configuration. Immutable. */
public final class Accounts {
    private final Map<String, Account> byName = new HashMap<>();
    private final Map<String, Account> byEmail = new HashMap<>();
    private final Map<AccessToken, Account> byKey = new HashMap<>();

    public Accounts(List<Account> accounts) {
        for (Account account : accounts) {
            byName.put(account.name(), account);
            byKey.put(account.key(), account);
            account.email().ifPresent(email -> byEmail.put(email.toLowerCase(Locale.ROOT), account));
        }
    }

    /** Finds an account by its name or e-mail address. */
    public Optional<Account> find(String name) {
        return Optional.ofNullable(byName.getOrDefault(name, byEmail.get(name.toLowerCase(Locale.ROOT))));
    }

    Optional<Account> withKey(AccessToken key) {
        return Optional.ofNullable(byKey.get(key));
    }

    /** An account's e-mail address, or else its name; also if it has been removed from the configuration. */
    public String displayName(String name) {
        return find(name).map(Account::displayName).orElse(name);
    }
}
