// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.signin;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SignInConfigTest {
    @ParameterizedTest
    @CsvSource({
        "accounts.google.com, ada@example.com,  example.com,   true",
        "accounts.google.com, ada@example.com,  Example.org,   true",
        "accounts.google.com, ada@example.com,  ,              false",
        "accounts.google.com, ada@example.com,  elsewhere.org, false",
        "accounts.google.com, ada@gmail.com,    ,              true",
        "accounts.google.com, guest@other.net,  ,              true",
        "login.example.com,   ada@example.com,  ,              true",
        "login.example.com,   ada@example.com,  elsewhere.org, false"
    })
    void aCompanyAddressAtGoogleNeedsAManagedAccount(
            String issuer, String email, @Nullable String hostedDomain, boolean isTrusted) {
        SignInConfig config = new SignInConfig(
                URI.create("https://" + issuer),
                "Provider",
                "meridian",
                Optional.empty(),
                List.of(),
                List.of("openid"),
                "groups",
                List.of("example.com", "example.org", "gmail.com"),
                List.of(),
                false,
                Duration.ofHours(1));

        assertThat(config.trustsAddress(email, Optional.ofNullable(hostedDomain)))
                .isEqualTo(isTrusted);
    }
}
