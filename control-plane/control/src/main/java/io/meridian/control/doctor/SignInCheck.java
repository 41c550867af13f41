// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.proto.Diagnostics;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Checks that a person gets the same admission, teams and roles at every node. */
final class SignInCheck {
    private SignInCheck() {}

    static Optional<Finding> finding(Map<String, Diagnostics> reports) {
        Map<String, List<String>> nodesByRules = new LinkedHashMap<>();
        new TreeMap<>(reports)
                .forEach((node, report) -> nodesByRules
                        .computeIfAbsent(report.getSignInRules(), _ -> new ArrayList<>())
                        .add(node));
        nodesByRules.remove("");
        if (nodesByRules.size() < 2) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                Finding.Severity.WARNING,
                "sign-in-differs",
                nodesByRules.entrySet().stream()
                        .map(rules -> rules.getKey() + " on " + String.join(", ", rules.getValue()))
                        .collect(Collectors.joining("; ", "the nodes have different sign-in rules: ", "")),
                "Give all nodes with a console the same 'management.sign-in', and restart those that you change. "
                        + "Until then, a person's teams and roles depend on the node that they last signed in at."));
    }
}
