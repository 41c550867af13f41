// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.engine.Args;
import io.meridian.resp.PendingInput;
import io.meridian.resp.RespInput;
import io.meridian.resp.RespLoop;
import io.meridian.resp.RespProtocolException;
import io.meridian.router.common.RequestBudget;
import io.netty.buffer.ByteBuf;
import java.util.function.BooleanSupplier;

/** Decodes one client's commands, and buffers its input while they have to wait. Confined to the event loop. */
final class ClientInput {
    /** How much waiting input is read in any case, so that the edge notices when a blocked client disconnects. */
    private static final int READ_AHEAD_BYTES = 64 * 1024;

    private final ProxySession session;
    private final ConnectionState state;
    private final RespInput input;
    private final PendingInput waiting;
    private final RequestBudget.Share budget;
    private final BooleanSupplier decoder = this::decode;
    private boolean isStalled;
    // Whether the budget is held for a command that is no longer in this buffer, but may be in the origin's.
    private boolean isBudgetSpent;

    ClientInput(ProxySession session, Client client, int requestBytesMax) {
        RespLoop loop = client.loop();
        this.session = session;
        this.state = client.state();
        this.input = new RespInput(requestBytesMax, loop);
        this.waiting = new PendingInput(loop.inputBudget(), state::budgetId);
        this.budget = loop.requestBudget().share(state::budgetId, client::resume);
    }

    /** Offers the commands in new input to the session. The caller keeps its reference to the buffer. */
    void receive(ByteBuf bytes) {
        if (!isStalled && waiting.isEmpty()) {
            input.feed(bytes, decoder);
        }
        if (bytes.isReadable()) {
            waiting.add(bytes);
        }
    }

    /**
     * Offers the waiting commands again, from one buffer at most.
     *
     * @return whether more can be offered, after other connections have had their turn
     */
    boolean resume() {
        if (isStalled || isBudgetSpent) {
            var _ = decode();
            input.trim();
        }
        ByteBuf next = isStalled ? null : waiting.poll();
        if (next != null) {
            try {
                input.feed(next, decoder);
                if (next.isReadable()) {
                    waiting.addFirst(next);
                }
            } finally {
                next.release();
            }
        }
        return !isStalled && !waiting.isEmpty();
    }

    private boolean decode() {
        isStalled = true;
        try {
            while (session.isAccepting()) {
                if (isBudgetSpent) {
                    isBudgetSpent = false;
                    budget.release();
                }
                input.setAuthenticated(state.isAuthenticated());
                if (!input.next()) {
                    isStalled = !budget.request(input.neededBytes());
                    break;
                }
                Args line = input.args();
                if (line.count() > 0 && !session.offer(line)) {
                    input.rewind();
                    break;
                }
                input.consume();
                isBudgetSpent = !budget.isEmpty();
            }
        } catch (RespProtocolException broken) {
            input.rewind();
            session.refuseInput(broken.reply());
        }
        return !isStalled;
    }

    /** Whether input has arrived that the session has not taken, other than an incomplete command. */
    boolean isWaiting() {
        return isStalled || !waiting.isEmpty();
    }

    /**
     * Whether the socket should be read.
     *
     * @param isClientReading false if the client leaves its replies unread. Many clients write a whole pipeline before
     *     they read, and would deadlock with the edge unless it buffered their input
     */
    boolean wantsMore(boolean isClientReading) {
        if (!state.isAuthenticated()) {
            return waiting.isEmpty();
        }
        return waiting.bytes() < READ_AHEAD_BYTES || (!isClientReading && waiting.hasCapacity());
    }

    boolean holdsBudget() {
        return !budget.isEmpty();
    }

    /** Whether the client holds budget for a large command while others wait for theirs. */
    boolean blocksOthers() {
        return budget.blocksOthers() && (!isStalled || session.isHeldUpByClient());
    }

    /** Discards all input. */
    void release() {
        isStalled = false;
        isBudgetSpent = false;
        input.release();
        waiting.clear();
        budget.release();
    }
}
