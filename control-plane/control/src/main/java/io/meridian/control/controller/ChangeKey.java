// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.metadata.Topology;
import io.meridian.proto.Change;
import io.meridian.proto.ChangeKeyRecord;
import io.meridian.proto.TopologyRecord;
import java.util.List;

/** Identifies a topology change, so that any node recognizes a repeated request for it. */
record ChangeKey(ChangeKind kind, List<String> arguments) {
    /** The change as a verb phrase for operators: {@code remove node us-3}. */
    String description() {
        return kind.describe(arguments);
    }

    /** Whether a stored change has this key. A change that was stored without a key is matched by its description. */
    boolean matches(Change stored) {
        return stored.hasKey()
                ? stored.getKey().getKind().equals(kind.name())
                        && stored.getKey().getArgumentsList().equals(arguments)
                : stored.getDescription().equals(description());
    }

    /** Returns the topology with this key stored in its current change. */
    Topology storedIn(Topology topology) {
        TopologyRecord.Builder record = topology.record().toBuilder();
        record.getChangeBuilder()
                .setKey(ChangeKeyRecord.newBuilder().setKind(kind.name()).addAllArguments(arguments));
        return new Topology(record.build());
    }
}
