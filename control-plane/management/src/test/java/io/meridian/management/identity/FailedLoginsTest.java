// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class FailedLoginsTest {
    private final AtomicLong nanos = new AtomicLong(-5);
    private final FailedLogins failures = new FailedLogins(nanos::get);

    private static InetSocketAddress at(String address) {
        return new InetSocketAddress(InetAddress.ofLiteral(address), 1);
    }

    private void exhaust(InetSocketAddress client) {
        for (int i = 0; i < FailedLogins.BURST; i++) {
            assertThat(failures.waitNanos(client)).isZero();
            failures.add(client);
        }
    }

    @Test
    void afterTheBurstOneAttemptIsAllowedEverySixSeconds() {
        InetSocketAddress client = at("192.0.2.1");
        exhaust(client);

        for (int round = 0; round < 3; round++) {
            assertThat(failures.waitNanos(client)).isEqualTo(TimeUnit.SECONDS.toNanos(6));
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(6));
            assertThat(failures.waitNanos(client)).isZero();
            failures.add(client);
        }
        assertThat(failures.waitNanos(at("192.0.2.2"))).isZero();
    }

    @Test
    void anIpv6ClientIsItsNetwork() {
        exhaust(at("2001:db8:0:1::1"));

        assertThat(failures.waitNanos(at("2001:db8:0:1:ffff::2"))).isPositive();
        assertThat(failures.waitNanos(at("2001:db8:0:2::1"))).isZero();
    }

    @Test
    void aFullTableForgetsTheOldestClientAndBlocksNoOther() {
        exhaust(at("192.0.2.1"));
        for (int i = 1; i < FailedLogins.CLIENTS_MAX; i++) {
            failures.add(at("2001:db8:" + Integer.toHexString(i) + "::1"));
        }
        assertThat(failures.waitNanos(at("192.0.2.1"))).isPositive();

        exhaust(at("192.0.2.2"));

        assertThat(failures.waitNanos(at("192.0.2.1"))).isZero();
        assertThat(failures.waitNanos(at("192.0.2.2"))).isPositive();
    }
}
