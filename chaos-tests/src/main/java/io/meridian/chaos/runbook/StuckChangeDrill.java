// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.runbook;

import io.meridian.chaos.network.Address;
import io.meridian.chaos.workload.Appenders;

/** A node is added but never starts. */
final class StuckChangeDrill implements Drill {
    private static final String ABSENT = "us-east-5";

    private final String changing;
    private final String finding;
    private final Runbook.Command topology;
    private final Runbook.Command supersede;

    StuckChangeDrill(Runbook runbook) {
        changing = runbook.quote("meridian_topology_changing");
        finding = runbook.quote("members-changing");
        topology = runbook.command("bin/meridian admin topology");
        supersede = runbook.command("bin/meridian admin remove-node us-east-5");
    }

    @Override
    public void run(Deployment deployment, Appenders clients) {
        Symptoms symptoms = deployment.symptoms();

        String node = deployment.members().getFirst();
        String add = "add-node?run=drill&name=%s&region=%s&peer=%s".formatted(ABSENT, Deployment.HOME, Address.free());
        symptoms.await(
                ABSENT + " is being added", () -> symptoms.request(node, add).isInProgress());
        symptoms.awaitMetric(node, changing, "is 1", value -> value == 1);
        symptoms.awaitFinding(node, finding, "");
        deployment.awaitWrites(clients, deployment.members());
        String other = "demote?dry-run&name=" + node;
        symptoms.await(
                "other changes are rejected",
                () -> symptoms.request(node, other).message().contains("another change"));

        // The change is described below the table of nodes.
        String output = deployment.shell(topology.line());
        Symptoms.require(output.substring(output.indexOf("\nversion ")), ABSENT);
        deployment.shell(supersede.line());

        symptoms.awaitMetric(node, changing, "is 0", value -> value == 0);
    }
}
