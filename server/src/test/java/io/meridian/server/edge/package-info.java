// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.meridian.server.edge;

import org.jspecify.annotations.NullMarked;
