// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.router.consistency.ReadRounds;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.local.LongReads;
import io.meridian.router.propose.ProposalBuffers;
import io.meridian.router.route.InternalReader;
import io.meridian.router.route.LeaderCalls;
import io.meridian.router.route.Peers;

/** The ways in which the sessions of one event loop reach a group, on this node or on another. */
public record GroupAccess(
        ProposalBuffers proposalBuffers,
        LeaderCalls leaderCalls,
        ReadRounds readRounds,
        Peers peers,
        InternalReader reader,
        LongReads longReads,
        BlockedClients blockedClients) {}
