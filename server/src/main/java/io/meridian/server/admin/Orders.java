// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.admin;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The orders that an operator can give a node over its admin port.
 *
 * @param credential what the header {@code Authorization} must hold; never empty, because a web page in an operator's
 *     browser can send requests here, but not with this header
 * @param replaceNode lets the named node vote again after its disk was lost, and tells how far that is; may block for
 *     seconds
 * @param handOver has other voters lead the groups that this node leads; may block for seconds
 * @param verify compares the replicas of all groups, and tells how far that is
 */
public record Orders(
        String credential, Function<String, Progress> replaceNode, Supplier<Progress> handOver, Verify verify) {
    /** The path of {@code replaceNode}; its parameter {@code name} is the node's. */
    public static final String REPLACE_NODE = "/replace-node";

    /** The path of {@code handOver}. */
    public static final String HAND_OVER = "/hand-over";

    /** The path of {@code verify}; its parameters are {@code run}, and {@code json} without a value. */
    public static final String VERIFY = "/verify";

    /** The order to compare replicas. Does not block. */
    public interface Verify {
        /**
         * Begins a run, or tells how far it is.
         *
         * @param run any word that is new for each run
         * @param asJson whether the outcome is to be JSON, and no table
         */
        Progress run(String run, boolean asJson);
    }

    /** How far an order is, with a line of text for each group. */
    public record Progress(State state, String text) {}

    /** How far an order is; to give the same one again tells how it went on. */
    public enum State {
        REFUSED,
        UNDER_WAY,
        DONE,
        /** Done, but not all that was to be checked could be. */
        INCOMPLETE,
        /** Done, and what was checked is not in order. */
        FAILED
    }

    /** The header's value, which only those who know the cluster's peer secret can make; without one, anybody can. */
    public static String credential(String peerSecretSha256) {
        return "Bearer " + (peerSecretSha256.isEmpty() ? "none" : peerSecretSha256);
    }

    boolean isAllowed(@Nullable String given) {
        return given != null
                && MessageDigest.isEqual(
                        given.getBytes(StandardCharsets.UTF_8), credential.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return "Orders[hidden]";
    }
}
