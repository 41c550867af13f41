// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.Response;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The clients that a client can see: all clients of its database, including itself.
 *
 * <p>The inherited methods and CLIENT PAUSE cover this node only.
 */
public interface Clients extends NodeClients {
    /** A command that each node runs on its own clients of the caller's database: CLIENT LIST, KILL and UNBLOCK. */
    interface Operation extends Command.Exchange {
        /** Runs on a node other than the caller's; the caller's node has already checked its permissions. */
        Reply on(NodeClients clients);
    }

    /**
     * Runs an {@link Operation} on the other nodes, and returns the replies that arrive in time.
     *
     * @param line valid until this method returns
     * @param isFinal whether a reply ends the wait for further replies
     */
    CompletableFuture<List<Reply>> askOtherNodes(Args line, Predicate<Reply> isFinal);

    /**
     * Searches the other nodes for the target of CLIENT TRACKING REDIRECT.
     *
     * @param then receives whether the target was found, on the caller's thread, and builds the reply
     */
    Response findRedirectTarget(long id, Function<Boolean, Reply> then);

    /**
     * CLIENT PAUSE: holds back all commands, or only writes, of these clients including the caller.
     *
     * <p>If they are already paused, the later deadline and the stricter mode win.
     */
    void pause(long millis, boolean onlyWrites);

    /** CLIENT UNPAUSE. */
    void unpause();
}
