// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.engine.Quorums;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.proto.ExchangeAnswer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the other nodes have answered to this node's gossip since it started. Thread-safe. */
final class Acknowledgements {
    private final NodeId self;
    private final Map<NodeId, Last> byNode = new ConcurrentHashMap<>();

    private record Last(long version, List<String> forgottenGroups, boolean isReturning) {}

    Acknowledgements(NodeId self) {
        this.self = self;
    }

    void record(NodeId node, long version, ExchangeAnswer answer) {
        byNode.merge(
                node,
                new Last(version, answer.getForgottenGroupsList(), answer.getIsReturning()),
                (before, now) -> now.version() >= before.version() ? now : before);
    }

    void forget(NodeId node) {
        byNode.remove(node);
    }

    /** Whether a node has this topology version, or a later one. */
    boolean has(NodeId node, long version) {
        Last last = byNode.get(node);
        return node.equals(self) || (last == null ? 0 : last.version()) >= version;
    }

    /** The regions in which fewer than half of the nodes have a version. Any majority of another one includes it. */
    Set<String> regionsWithout(long version, Topology now) {
        return regionsWithout(node -> has(node, version), now);
    }

    static Set<String> regionsWithout(Predicate<NodeId> hasVersion, Topology now) {
        return now.regions().stream()
                .filter(region -> region.nodes().stream()
                                .filter(node -> hasVersion.test(node.id()))
                                .count()
                        < Quorums.half(region.nodes().size()))
                .map(region -> region.id().name())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean isAnyReturning(Topology now) {
        return ofMembers(now).anyMatch(Last::isReturning);
    }

    Stream<GroupId> forgottenGroups(Topology now) {
        return ofMembers(now).flatMap(last -> last.forgottenGroups().stream()).map(GroupId::parse);
    }

    private Stream<Last> ofMembers(Topology now) {
        return now.nodes().stream().flatMap(node -> Optional.ofNullable(byNode.get(node.id())).stream());
    }
}
