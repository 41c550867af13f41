// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.destination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the rules as a function of addresses. Nothing here resolves a name or opens a socket. */
final class DestinationRulesTest {
    private static final DestinationRules PUBLIC = DestinationRules.parse(List.of());
    private static final String URL = "https://hooks.example/in";
    private static final DestinationRules EVERYTHING = rules("0.0.0.0/0", "::/0", "hooks.example");

    @Test
    void publicAddressesAreAllowedByDefault() {
        assertThat(addresses("1.1.1.1 9.255.255.255 11.0.0.0 100.63.255.255 100.128.0.0 172.15.255.255 172.32.0.0"
                        + " 223.255.255.255 2606:4700::1111 2001:200::1 ::ffff:1.1.1.1 64:ff9b::1.1.1.1"))
                .allMatch(address -> allows(PUBLIC, URL, address));
    }

    @Test
    void otherAddressesNeedARule() {
        assertThat(addresses("127.0.0.1 127.255.255.254 10.0.0.0 172.16.0.0 172.31.255.255 192.168.1.1 100.64.0.0"
                        + " 100.127.255.255 192.0.0.8 192.0.2.1 198.18.0.1 198.51.100.1 203.0.113.1 240.0.0.1 ::1 fc00::1"
                        + " fdff::1 fec0::1 2001:db8::1 3fff::1 100::1 ::ffff:10.0.0.1 64:ff9b::10.0.0.1 ::1.1.1.1"
                        + " 64:ff9b:1::1.1.1.1 2002:101:101::1 2001:0:101:101::fefe:fefe"))
                .noneMatch(address -> allows(PUBLIC, URL, address))
                .allMatch(address -> allows(EVERYTHING, URL, address));
    }

    @Test
    void noRuleOpensAMetadataServiceInAnyEncoding() {
        assertThat(addresses("169.254.169.254 169.254.170.2 fd00:ec2::254 fd20:ce::254 100.100.100.200 168.63.129.16"
                        + " 192.0.0.192 fe80::1 0.0.0.0 :: 224.0.0.1 255.255.255.255 ff02::1 ::ffff:169.254.169.254"
                        + " ::169.254.169.254 ::ffff:0:169.254.169.254 64:ff9b::169.254.169.254"
                        + " 64:ff9b:1::169.254.169.254 2002:a9fe:a9fe::1 2001:0:101:101::5601:5601"
                        + " 2001:0:a9fe:a9fe::fefe:fefe"))
                .noneMatch(address -> allows(EVERYTHING, URL, address));
    }

    @Test
    void aMappedAddressThatTheJdkKeepsAsIpv6IsJudgedAsIpv4() throws UnknownHostException {
        byte[] bytes = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1, 10, 0, 0, 1};
        InetAddress mapped = Inet6Address.getByAddress(null, bytes, -1);
        assertThat(allows(rules("::/0"), URL, mapped)).isFalse();
        assertThat(allows(rules("10.0.0.1"), URL, mapped)).isTrue();
    }

    @Test
    void aRuleForIpv6DoesNotOpenTheIpv4AddressesInsideIt() {
        assertThat(addresses("2002:a00:1::1 ::10.0.0.1 64:ff9b::10.0.0.1"))
                .noneMatch(address -> allows(rules("::/0"), URL, address));
    }

    @Test
    void noRuleOpensTheClustersPorts() {
        ClusterPorts cluster = (address, port) -> port == 443 && address.equals(InetAddress.ofLiteral("1.2.3.4"));
        List<InetAddress> resolved = addresses("1.2.3.4 64:ff9b::1.2.3.4 2002:102:304::1 1.2.3.5");
        assertThat(EVERYTHING.allowed(Destination.parse(URL), resolved, cluster))
                .isEqualTo(addresses("1.2.3.5"));
        assertThat(EVERYTHING.allowed(Destination.parse("http://hooks.example"), resolved, cluster))
                .isEqualTo(resolved);
    }

    @Test
    void eachResolvedAddressIsCheckedByItself() {
        List<InetAddress> resolved = addresses("10.0.0.1 1.1.1.1 ::1 2606:4700::1111");
        assertThat(PUBLIC.allowed(Destination.parse(URL), resolved, ClusterPorts.NONE))
                .isEqualTo(addresses("1.1.1.1 2606:4700::1111"));
    }

    @Test
    void aRuleOpensOnlyItsAddressesAndPorts() {
        DestinationRules rules = rules("10.1.0.0/16:8000-8099", "10.2.0.1:80", "[fd00::/16]:443");
        assertThat(List.of("http://10.1.2.3:8000", "http://10.1.2.3:8099", "http://10.2.0.1", "https://[fd00::1]"))
                .allMatch(url -> rules.refusalOf(url, ClusterPorts.NONE).isEmpty());
        assertThat(List.of(
                        "http://10.1.2.3:7999",
                        "http://10.1.2.3:8100",
                        "https://10.2.0.1",
                        "http://10.2.0.2",
                        "http://[fd00::1]",
                        "http://localhost:8000"))
                .allMatch(url -> rules.refusalOf(url, ClusterPorts.NONE).isPresent());
    }

    @Test
    void aRuleForANameOpensWhatThatNameResolvesTo() {
        DestinationRules rules = rules("API.internal:80", "*.svc.local");
        InetAddress address = InetAddress.ofLiteral("10.0.0.1");
        assertThat(List.of("http://api.internal", "http://Api.Internal./", "https://a.b.svc.local"))
                .allMatch(url -> allows(rules, url, address));
        assertThat(List.of("https://api.internal", "http://xapi.internal", "http://svc.local", "http://asvc.local"))
                .noneMatch(url -> allows(rules, url, address));
    }

    @Test
    void withoutPublicAddressesANameIsResolvedOnlyIfARuleCouldOpenIt() {
        DestinationRules loopback = DestinationRules.parse(DestinationRules.LOOPBACK_ONLY);
        assertThat(loopback.needsLookup(Destination.parse(URL))).isFalse();
        assertThat(loopback.refusalOf(URL, ClusterPorts.NONE)).isPresent();
        assertThat(loopback.refusalOf("http://1.1.1.1", ClusterPorts.NONE)).isPresent();
        for (String url : List.of("http://localhost:3000", "http://app.localhost./", "http://[::1]:1")) {
            assertThat(loopback.needsLookup(Destination.parse(url))).isFalse();
            assertThat(loopback.refusalOf(url, ClusterPorts.NONE)).isEmpty();
        }
        assertThat(List.of("10.0.0.0/8", "127.0.0.0/1", "hooks.example"))
                .allMatch(rule -> rules(rule, "no-public").needsLookup(Destination.parse(URL)));
        assertThat(List.of("10.0.0.0/8:80", "other.example"))
                .noneMatch(rule -> rules(rule, "no-public").needsLookup(Destination.parse(URL)));
    }

    @Test
    void anAmbiguousHostIsRefusedWhateverTheRules() {
        String hosts = "2130706433 0x7f000001 0177.0.0.1 127.1 127.0.1 0x7f.0.0.1 127.0.0.1. 127.0.0.01 1.2.3.4.5 0"
                + " 256.0.0.1 [fe80::1%25eth0] [::1%1] [127.0.0.1] ::1 [::1 a@127.0.0.1 127.0.0.1\\@a.example"
                + " %31%32%37.0.0.1 １２７.0.0.1 a..example a.example:0 a.example:65536 a.example:+80";
        assertThat(hosts.split(" "))
                .allSatisfy(host -> assertThat(EVERYTHING.refusalOf("http://" + host + "/", ClusterPorts.NONE))
                        .hasValueSatisfying(reason -> assertThat(reason).startsWith("invalid destination url")));
    }

    @Test
    void anInvalidRuleIsNamed() {
        for (String rule : List.of("", "*", "10.0.0.0/33", "10.1", "10.0.0.1:0", "10.0.0.1:9-8", "a b", "http://a")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> rules(rule))
                    .withMessageStartingWith("invalid destination rule '" + rule + "'");
        }
    }

    @Test
    void errorsSayWhatToConfigure() {
        for (String rule : List.of("*", "http://localhost", "http://localhost:3000")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> rules(rule))
                    .withMessageEndingWith("or a host name, with an optional port and no scheme");
        }
        assertThat(rules().refusalOf("http://127.0.0.1:3000", ClusterPorts.NONE).orElseThrow())
                .contains("queue.destinations.allow");
    }

    private static DestinationRules rules(String... texts) {
        return DestinationRules.parse(List.of(texts));
    }

    private static boolean allows(DestinationRules rules, String url, InetAddress address) {
        return rules.allows(Destination.parse(url), address, ClusterPorts.NONE);
    }

    private static List<InetAddress> addresses(String literals) {
        return Arrays.stream(literals.split(" ")).map(InetAddress::ofLiteral).toList();
    }
}
