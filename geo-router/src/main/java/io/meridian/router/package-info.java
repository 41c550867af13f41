// SPDX-License-Identifier: Apache-2.0
/**
 * Decides where a request runs: placement, consistency levels, sessions, forwarding to the home leader.
 *
 * <p>Sees groups only through the ports {@link io.meridian.engine.entry.GroupView} and {@link
 * io.meridian.engine.entry.Replica}, and other nodes through {@link io.meridian.router.Peers}; imports the engine,
 * never the store. Start reading at {@link io.meridian.router.RouterSession}.
 *
 * <p>A class belongs to one session, to one lane or to the node. Those of a session or a lane are used on the lane's
 * thread, those of the node on any; a method that differs says so. The main ones, by what they are about:
 *
 * <ul>
 *   <li>Taking a command. Session: {@code RouterSession}, {@code Order}, {@code Locals}, {@code Waits}. Lane:
 *       {@code Lane}. Node: {@code Router}, {@code Sessions}, {@code Routes}, {@code GroupRoute}.
 *   <li>Writes. Session: {@code Writes}, {@code Transactions}, {@code Multi}. Lane: {@code Outbox}, {@code Flight},
 *       {@code LateReads}, {@code EarlyReads}.
 *   <li>Reads. Session: {@code Reads}, {@code AwaitedRead}, {@code Promises}, {@code Floors}. Node: {@code LongReads}.
 *   <li>Blocked clients. Session: {@code BlockedCommands}, {@code BlockedRead}, {@code BlockedWrite}. Node:
 *       {@code Turns}, {@code AwaitedKeys}.
 *   <li>Messages. Session: {@code Subscriptions}. Lane: {@code Listeners}. Node: {@code Audience}.
 *   <li>Keys that clients keep. Session: {@code TrackedKeys}, {@code OwnWrites}. Lane: {@code Trackers},
 *       {@code Prefixes}. Node: {@code Interests}.
 *   <li>Groups without a replica here. Node: {@code RemoteReplica}, {@code RemoteReplicas}, {@code ProviderLink},
 *       {@code Wishes}; on the provider, {@code NewsSender}.
 *   <li>Rights. Session: {@code Login}. Node: {@code Credentials}, {@code DatabaseUsers}, {@code AclLog}.
 *   <li>Quotas. Session: {@code ClientQuota}. Lane: {@code Traffic}. Node: {@code DatabaseQuota}, {@code Metering}.
 *   <li>Looking in. Session: {@code TakenCommands}, {@code Observations}, {@code SessionAudit}, {@code SessionTraces}.
 *       Lane: {@code Timing}. Node: {@code Counters}, {@code SlowLog}, {@code HotKeyLog}, {@code Monitors},
 *       {@code Census}.
 * </ul>
 */
@NullMarked
package io.meridian.router;

import org.jspecify.annotations.NullMarked;
