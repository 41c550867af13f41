// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.pin.Pins;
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

    /** Pins what an operator has chosen with this change, so that the rebalancer does not undo it. */
    Topology pinChoices(Topology before, Topology next) {
        Pins pins = new Pins(next);
        if (kind == ChangeKind.DEMOTE || kind == ChangeKind.PROMOTE) {
            pins.pin(new NodeId(arguments.getFirst()), kind == ChangeKind.DEMOTE);
        }
        switch (kind) {
            case MOVE_DATABASE, MOVE_PREFIX, CANCEL_MOVE ->
                next.move().ifPresent(move -> pins.pin(move.getDatabase(), true));
            case ADD_NODE, PROMOTE, PROMOTE_IN_GROUP, DEMOTE_IN_GROUP, SET_VOTERS ->
                next.groups().stream()
                        .filter(group -> !before.group(group.id()).voters().equals(group.voters()))
                        .forEach(group -> pins.pin(group.id(), true));
            default -> {}
        }
        return pins.topology();
    }

    /** Whether this kind of change chooses a place, which {@link #pinChoices} pins only if something changes. */
    boolean choosesPlace() {
        return switch (kind) {
            case MOVE_DATABASE, MOVE_PREFIX, PROMOTE, PROMOTE_IN_GROUP, DEMOTE, DEMOTE_IN_GROUP, SET_VOTERS -> true;
            default -> false;
        };
    }

    /** Returns the topology with this key stored in its current change. */
    Topology storedIn(Topology topology) {
        TopologyRecord.Builder record = topology.record().toBuilder();
        record.getChangeBuilder()
                .setKey(ChangeKeyRecord.newBuilder().setKind(kind.name()).addAllArguments(arguments));
        return new Topology(record.build());
    }
}
