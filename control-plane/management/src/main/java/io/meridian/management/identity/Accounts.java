// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import io.meridian.control.records.RecordStore;
import io.meridian.engine.Casing;
import io.meridian.metadata.AccessToken;
import io.meridian.proto.AccountRecord;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The accounts of this node's configuration, and those that were created at run time. Never blocks. */
public final class Accounts {
    private final Map<String, Account> byName = new LinkedHashMap<>();
    private final Map<String, Account> byEmail = new HashMap<>();
    private final Map<AccessToken, Account> byKey = new HashMap<>();
    private final StoredAccounts stored;

    public Accounts(List<Account> configured, RecordStore store) {
        this.stored = new StoredAccounts(store);
        for (Account account : configured) {
            byName.put(account.name(), account);
            account.key().ifPresent(key -> byKey.put(key, account));
            account.email().ifPresent(email -> byEmail.put(Casing.lower(email), account));
        }
    }

    public List<Account> configured() {
        return List.copyOf(byName.values());
    }

    public StoredAccounts stored() {
        return stored;
    }

    /**
     * Finds an account that is not disabled, by its name or e-mail address. An address names a configured account, or
     * else the only one that has it. That search reads all accounts.
     */
    public Optional<Account> find(String name) {
        return findQuickly(name).or(() -> {
            List<AccountRecord> found = name.contains("@")
                    ? stored.all()
                            .filter(account ->
                                    !account.getDisabled() && account.getEmail().equalsIgnoreCase(name))
                            .toList()
                    : List.of();
            return found.size() == 1 ? Optional.of(Account.of(found.getFirst())) : Optional.empty();
        });
    }

    /** Like {@link #find}, without that search. */
    Optional<Account> findQuickly(String name) {
        return Optional.ofNullable(byName.getOrDefault(name, byEmail.get(Casing.lower(name))))
                .or(() -> stored.find(name)
                        .filter(account -> !account.getDisabled())
                        .map(Account::of));
    }

    Optional<Account> withKey(AccessToken key) {
        return Optional.ofNullable(byKey.get(key));
    }

    /** An account's e-mail address, or else its name; also if it is disabled or has been removed. */
    public String displayName(String name) {
        return Optional.ofNullable(byName.get(name))
                .or(() -> stored.find(name).map(Account::of))
                .map(Account::displayName)
                .orElse(name);
    }
}
