// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import java.util.List;
import java.util.stream.Stream;

/**
 * The kinds of topology change.
 *
 * <p>Names and description formats are stored in the topology and must not change: release f06eacd9 stores no
 * {@link ChangeKey} and recognizes a repeated request by its description alone.
 */
enum ChangeKind {
    ADD_NODE("add node %s to %s at %s"),
    JOIN("add node %s, at its own request"),
    REMOVE_NODE("remove node %s"),
    PROMOTE("promote node %s"),
    PROMOTE_IN_GROUP("promote node %s in %s"),
    DEMOTE("demote node %s"),
    DEMOTE_IN_GROUP("demote node %s in %s"),
    SET_VOTERS("give group %s the voters %s"),
    RESTORE_VOTERS("restore the number of voters"),
    SPREAD_VOTERS("spread the voters of group %s over three regions"),
    SPREAD_METADATA("keep the metadata group spread over three regions"),
    UNSPREAD_METADATA("leave the metadata group's voters to the operator"),
    ADD_REGION("add region %s"),
    REMOVE_REGION("remove region %s"),
    ADD_GROUP("add a group to %s"),
    REMOVE_GROUP("remove group %s"),
    BALANCE("balance the votes"),
    BALANCE_REGION("balance the votes of %s"),
    LIMIT_REPLICAS("keep each group on %s of the nodes of %s"),
    UNLIMIT_REPLICAS("keep each group on all nodes of %s"),
    FIT_REPLICAS("give each group as many replicas as its regions allow"),
    MOVE_REPLICA("move the replica of group %s from %s to %s"),
    SWITCHOVER_GROUP("switch group %s over to %s"),
    SWITCHOVER_REGION("switch the groups of %s over to %s"),
    FAILOVER_GROUP("fail group %s over to %s"),
    FAILOVER_REGION("fail the groups of %s over to %s"),
    MOVE_DATABASE("move database %s to %s"),
    MOVE_PREFIX("move the keys '%s' of database %s to %s"),
    CANCEL_MOVE("cancel the move"),
    PLACE_GROUP("give the group of database %s the home %s and the regions %s");

    private final String format;

    ChangeKind(String format) {
        this.format = format;
    }

    /** The key of a change of this kind; takes one argument for each placeholder of the description. */
    ChangeKey of(Object... arguments) {
        return new ChangeKey(this, Stream.of(arguments).map(Object::toString).toList());
    }

    String describe(List<String> arguments) {
        return String.format(format, arguments.toArray());
    }
}
