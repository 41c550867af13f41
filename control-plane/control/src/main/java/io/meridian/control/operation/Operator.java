// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.operation;

import io.meridian.metadata.AccessToken;

/** A person or program that may run admin operations, identified by a token. */
public record Operator(String name, AccessToken token, Operation.Role role) {}
