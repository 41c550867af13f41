// SPDX-License-Identifier: Apache-2.0
/** The CLUSTER commands, for cluster-mode clients. In Meridian every node serves every slot. */
@NullMarked
package io.meridian.engine.family.cluster;

import org.jspecify.annotations.NullMarked;
