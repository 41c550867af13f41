// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.meridian.kafka.compaction;

import org.jspecify.annotations.NullMarked;
