// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressListTest {
    @ParameterizedTest
    @CsvSource({
        "192.0.2.7, 192.0.2.7, 192.0.2.6",
        "192.0.2.7/32, 192.0.2.7, 192.0.2.8",
        "192.0.2.128/25, 192.0.2.255, 192.0.2.127",
        "10.1.2.3/8, 10.255.0.0, 11.0.0.0",
        "0.0.0.0/0, 255.255.255.255, ::1",
        "::/0, 2001:db8::1, 192.0.2.7",
        "::1, 0:0:0:0:0:0:0:1, 0.0.0.1",
        "2001:DB8::/32, 2001:db8:ffff::1, 2001:db9::",
        "2001:db8::/64, 2001:db8::ffff:ffff:ffff:ffff, 2001:db8:0:1::",
        "2001:db8::/65, 2001:db8::7fff:0:0:0, 2001:db8::8000:0:0:0",
        "2001:db8::2/127, 2001:db8::3, 2001:db8::1",
        "1:2:3:4:5:6:7::, 1:2:3:4:5:6:7:0, 1:2:3:4:5:6:7:1",
        "::ffff:192.0.2.7, 192.0.2.7, ::192.0.2.7",
        "::ffff:c000:200/120, 192.0.2.99, 192.0.3.0"
    })
    void anEntryContainsExactlyItsBlock(String entry, String inside, String outside) {
        AddressList list = AddressList.parse(entry);
        assertThat(list.contains(InetAddress.ofLiteral(inside))).isTrue();
        assertThat(list.contains(InetAddress.ofLiteral(outside))).isFalse();
    }

    @Test
    void aMappedClientAddressCountsAsIpv4() throws UnknownHostException {
        byte[] bytes = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1, 10, 0, 0, 1};
        InetAddress mapped = Inet6Address.getByAddress(null, bytes, 0);
        assertThat(AddressList.parse("10.0.0.0/8").contains(mapped)).isTrue();
        assertThat(AddressList.parse("::/0").contains(mapped)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "localhost",
                "10.1",
                "167772161",
                "010.0.0.1",
                "256.0.0.1",
                " 10.0.0.1",
                "10.0.0.1:80",
                "10.0.0.0/",
                "10.0.0.0/33",
                "10.0.0.0/08",
                "10.0.0.0/-1",
                "10.0.0.0/8/8",
                "::1/129",
                "::ffff:10.0.0.0/8",
                "[::1]",
                "fe80::1%1",
                "1::2::3",
                ":::"
            })
    void anInvalidEntryIsNamed(String entry) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> AddressList.parse(List.of("10.0.0.1", entry)))
                .withMessageStartingWith("'" + entry + "' ");
    }

    @Test
    void anErrorQuotesOnlyShortPrintableText() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> AddressList.parse(List.of("a\r\n" + "b".repeat(100_000))))
                .withMessageStartingWith("'a??" + "b".repeat(46) + "...' is not");
    }

    @Test
    void theLengthIsBounded() {
        assertThat(AddressList.parse(Collections.nCopies(256, "::1")).entries()).hasSize(256);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> AddressList.parse(Collections.nCopies(257, "::1")))
                .withMessageContaining("at most 256");
    }

    @Test
    void aPolicyKeepsTheSpellingAndOnlyAnEmptyOneAllowsAnUnknownAddress() {
        AccessPolicy policy = new AccessPolicy(List.of("2001:0DB8::/32", "10.1.2.3/8"), false);
        assertThat(policy.allowedIps()).containsExactly("2001:0DB8::/32", "10.1.2.3/8");
        assertThat(policy.allows(null)).isFalse();
        assertThat(AccessPolicy.OPEN.allows(null)).isTrue();
    }
}
