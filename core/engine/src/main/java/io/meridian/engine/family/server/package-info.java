// SPDX-License-Identifier: Apache-2.0
/** Server commands: INFO, CONFIG, COMMAND, and the monitoring commands. */
@NullMarked
package io.meridian.engine.family.server;

import org.jspecify.annotations.NullMarked;
