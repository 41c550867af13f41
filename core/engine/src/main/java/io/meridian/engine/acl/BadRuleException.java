// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.acl;

/** Rejects an ACL rule, with Redis' reason. */
final class BadRuleException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    static final String SYNTAX = "Syntax error";

    BadRuleException(String reason) {
        super(reason, null, false, false);
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
