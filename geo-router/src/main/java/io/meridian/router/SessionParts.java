// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

/**
 * The parts of a session that both its reads and its writes work with: whose commands they are, where they go, what
 * they must be shown, where they are counted, and how the client goes on behind them.
 */
record SessionParts(ClientRow row, Login login, Routing routing, Promises promises, TakenCommands taken, Stall stall) {}
