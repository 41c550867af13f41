// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.cluster;

import io.meridian.control.doctor.ClusterDiagnostics;
import io.meridian.management.json.Doc;
import java.util.List;

/** The result of one run of the doctor. */
record DoctorReport(
        @Doc("Worst first.") List<DoctorFinding> findings,
        @Doc("How many nodes the cluster has.") int nodes,
        @Doc("The nodes that did not answer.") List<String> missingNodes) {

    record DoctorFinding(
            @Doc("critical, warning or note.") String severity,
            @Doc("A stable identifier, such as disk-full.") String check,
            @Doc("Empty if it concerns no single group.") String group,
            @Doc("Empty if it concerns no single node.") String node,
            String problem,
            String remedy,

            @Doc("The key that it concerns. Empty if there is none, or the caller's role is not admin.")
            String key) {}

    static DoctorReport of(ClusterDiagnostics found, boolean showsKeys) {
        return new DoctorReport(
                found.findings().stream()
                        .map(one -> new DoctorFinding(
                                one.severity().toString(),
                                one.check(),
                                one.group(),
                                one.node(),
                                one.problem(),
                                one.remedy(),
                                showsKeys ? one.key() : ""))
                        .toList(),
                found.topology().nodes().size(),
                List.copyOf(found.unresponsive().keySet()));
    }
}
