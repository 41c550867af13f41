// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.destination;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The addresses to which one database may send: public ones, and those that the operator has opened.
 *
 * <p>Immutable, and never resolves a name. No rule opens a cloud's metadata service or the cluster's own ports.
 */
public final class DestinationRules {
    /** The rule that closes public addresses too, so that only the other rules' destinations remain. */
    public static final String NO_PUBLIC = "no-public";

    public static final List<String> LOOPBACK_ONLY = List.of("127.0.0.0/8", "::1", NO_PUBLIC);

    private static final int RULES_MAX = 256;

    private final List<AllowRule> rules;
    private final boolean allowsPublic;

    private DestinationRules(List<AllowRule> rules, boolean allowsPublic) {
        this.rules = rules;
        this.allowsPublic = allowsPublic;
    }

    /**
     * Parses rules like {@code 10.0.0.0/8}, {@code 10.0.0.5:3000}, {@code [fd00::/8]:8000-8099}, {@code api.internal},
     * {@code *.svc.cluster.local:80} and {@link #NO_PUBLIC}.
     *
     * @throws IllegalArgumentException with a message for the operator, which names the first invalid rule
     */
    public static DestinationRules parse(List<String> texts) {
        if (texts.size() > RULES_MAX) {
            throw new IllegalArgumentException("at most " + RULES_MAX + " destination rules are allowed");
        }
        List<AllowRule> rules = new ArrayList<>();
        for (String text : texts) {
            try {
                if (!text.equalsIgnoreCase(NO_PUBLIC)) {
                    rules.add(AllowRule.parse(text));
                }
            } catch (IllegalArgumentException invalid) {
                throw new IllegalArgumentException(
                        "invalid destination rule '" + text + "': " + invalid.getMessage(), invalid);
            }
        }
        return new DestinationRules(List.copyOf(rules), rules.size() == texts.size());
    }

    /** Why a URL is refused, as far as that is known without resolving its host. */
    public Optional<String> refusalOf(String url, ClusterPorts cluster) {
        Destination destination;
        try {
            destination = Destination.parse(url);
        } catch (IllegalArgumentException invalid) {
            return Optional.of(String.valueOf(invalid.getMessage()));
        }
        boolean mayBeAllowed = needsLookup(destination)
                || !allowed(destination, destination.fixedAddresses(), cluster).isEmpty();
        return mayBeAllowed ? Optional.empty() : Optional.of(refusal(destination));
    }

    /** Whether the decision depends on DNS. If not, the destination's fixed addresses are all that it can have. */
    public boolean needsLookup(Destination destination) {
        return destination.fixedAddresses().isEmpty()
                && (allowsPublic || rules.stream().anyMatch(rule -> rule.needsLookup(destination)));
    }

    /** Those of a destination's addresses that may be connected to, in the same order. */
    public List<InetAddress> allowed(Destination destination, List<InetAddress> addresses, ClusterPorts cluster) {
        return addresses.stream()
                .filter(address -> allows(destination, address, cluster))
                .toList();
    }

    /** Whether a connection for the destination may go to this address. */
    public boolean allows(Destination destination, InetAddress address, ClusterPorts cluster) {
        InetAddress canonical = AddressRanges.canonical(address);
        for (InetAddress embedded : AddressRanges.embeddedIn(canonical)) {
            if (!isOpen(destination, embedded, cluster)) {
                return false;
            }
        }
        return isOpen(destination, canonical, cluster);
    }

    /** The error for a refused destination. It quotes only the URL, so that a tenant learns no private address. */
    public String refusal(Destination destination) {
        return "destination " + destination.authority() + " is not allowed: this database may send only to "
                + (allowsPublic ? "public addresses and to " : "")
                + "the destinations in queue.destinations.allow, and never to the cluster's own ports";
    }

    private boolean isOpen(Destination destination, InetAddress address, ClusterPorts cluster) {
        if (AddressRanges.isForbidden(address) || cluster.contains(address, destination.port())) {
            return false;
        }
        for (AllowRule rule : rules) {
            if (rule.opens(destination, address)) {
                return true;
            }
        }
        return allowsPublic && AddressRanges.isPublic(address);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DestinationRules that && rules.equals(that.rules) && allowsPublic == that.allowsPublic;
    }

    @Override
    public int hashCode() {
        return 31 * rules.hashCode() + Boolean.hashCode(allowsPublic);
    }
}
