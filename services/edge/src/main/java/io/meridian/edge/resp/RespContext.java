// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.edge.cache.EdgeCache;
import io.meridian.edge.common.EdgeCounters;
import io.meridian.edge.common.EdgeSettings;
import io.meridian.edge.origin.Origins;
import io.meridian.engine.command.CommandTable;

/** The parts of an edge that all RESP connections use. */
record RespContext(
        EdgeSettings settings, CommandTable commands, Origins origins, EdgeCache cache, EdgeCounters counters) {}
