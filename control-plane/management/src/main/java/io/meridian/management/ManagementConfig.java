// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import io.meridian.management.identity.Account;
import io.meridian.management.identity.OwnerLimits;
import io.meridian.management.plan.Plans;
import io.meridian.management.region.RegionSettings;
import io.meridian.management.signin.SignInConfig;
import java.util.List;
import java.util.Optional;

/** The settings of the management API. Using them does not load Jackson. */
public record ManagementConfig(
        List<Account> accounts,
        OwnerLimits limits,
        Plans plans,
        RegionSettings regions,
        Optional<SignInConfig> signIn) {
    public ManagementConfig {
        accounts = List.copyOf(accounts);
    }
}
