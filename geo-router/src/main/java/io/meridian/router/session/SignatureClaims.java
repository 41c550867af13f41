// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.database.NonceTable;
import io.meridian.engine.family.acl.SignatureCommands;
import io.meridian.router.common.ClientContext;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Routing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Has each further group of a split database record a request's signature, before the request writes there. The main
 * group's record is not enough: after a failover during a partition, both of its histories may accept the signature,
 * and both sides may reach the other groups. Confined to the event loop.
 */
public final class SignatureClaims {
    private static final Reply.Failure USED = FailureKind.UNKNOWN.failure(
            "this attempt was not run, because its signature or nonce has been used before, or is too old to tell");
    private static final Reply.Failure NOT_RECORDED =
            FailureKind.TRYAGAIN.failure("the signature or nonce could not be recorded, and the command was not run");

    private final ClientContext client;
    private final Routing routing;
    private final PipelineOrder order;
    private final Writes writes;
    private final Transactions transactions;
    // Null unless the current request is signed.
    private @Nullable Claim claim;

    /**
     * @param mainEpoch that of the main group when it recorded the signature
     * @param verdicts OK or an error, for each group that has answered
     */
    private record Claim(Args line, long mainEpoch, Map<GroupRoute, Reply> verdicts) {}

    public SignatureClaims(SessionParts parts, PipelineOrder order, Writes writes, Transactions transactions) {
        this.client = parts.client();
        this.routing = parts.routing();
        this.order = order;
        this.writes = writes;
        this.transactions = transactions;
    }

    /** Takes the command with which the main group has just recorded the request's signature; null for no signature. */
    public void begin(@Nullable Args line) {
        claim = line == null
                ? null
                : new Claim(line, routing.current().epoch(), new HashMap<>(Map.of(routing.current(), Reply.OK)));
    }

    /**
     * Whether a routed command must wait for a group's record; backpressure is released when it has answered. Throws if
     * the group has refused the signature.
     */
    public boolean mustWait(Command command, Routing.Decision decision) {
        Claim open = claim;
        if (open == null
                || !(command instanceof Command.Write || (Transactions.isExec(command) && transactions.hasWrites()))) {
            return false;
        }
        List<GroupRoute> routes =
                decision == Routing.Decision.SEVERAL ? routing.layout().routes() : List.of(routing.current());
        for (GroupRoute route : routes) {
            // A move takes the main group's records along.
            if (route == routing.layout().main() || route.view().featureLevel() < FeatureLevels.LEVEL_4) {
                continue;
            }
            Reply verdict = open.verdicts().get(route);
            if (verdict instanceof Reply.Failure refusal) {
                throw new CommandException(refusal);
            }
            if (verdict == null) {
                if (order.unanswered() == 0) {
                    send(open, route);
                }
                return true;
            }
        }
        return false;
    }

    private void send(Claim open, GroupRoute route) {
        routing.use(route);
        order.suspend();
        Args line = SignatureCommands.forPart(open.line(), open.mainEpoch());
        writes.send(client.node().commands().require(line).spec(), line, reply -> {
            open.verdicts().put(route, verdictOf(reply));
            order.resume();
            client.backpressure().releaseIfAllAnswered();
        });
    }

    private static Reply verdictOf(Reply reply) {
        NonceTable.Verdict verdict = SignatureCommands.verdictIn(reply).orElse(null);
        if (verdict == null) {
            return reply instanceof Reply.Failure failure && !failure.kind().mayBeApplied() ? failure : NOT_RECORDED;
        }
        return switch (verdict) {
            case ACCEPTED -> Reply.OK;
            case REPLAYED, EXPIRED -> USED;
            case FULL -> NOT_RECORDED;
        };
    }
}
