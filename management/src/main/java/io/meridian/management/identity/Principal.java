// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import java.util.Optional;

/**
 * An authenticated caller.
 *
 * @param name of the account or the operator
 * @param owner whose databases it acts on: see {@link Owners}
 * @param role its role in the team that the key is for; {@code OWNER} for any other key
 * @param source the credential, for audit logs
 */
public record Principal(Kind kind, String name, String owner, TeamRole role, boolean isReadOnly, String source) {
    /** Where the caller is defined. */
    public enum Kind {
        ACCOUNT,
        OPERATOR
    }

    public boolean isOperator() {
        return kind == Kind.OPERATOR;
    }

    /** The team that the key is limited to. */
    public Optional<String> team() {
        return Owners.teamOf(owner);
    }

    /** Whether it may see what belongs to an owner. */
    public boolean sees(String other) {
        return isOperator() || owner.equals(other);
    }

    public boolean seesStandardTokens() {
        return !isReadOnly;
    }

    /** An operator without the role {@code admin} may read no data, and so sees no token at all. */
    public boolean seesReadOnlyTokens() {
        return !isReadOnly || !isOperator();
    }

    /** Why it lacks a permission; empty if it has it. */
    public Optional<String> refusal(Permission permission) {
        if (permission == Permission.VIEW_CLUSTER && !isOperator()) {
            return Optional.of("only an operator may see the cluster");
        }
        if (isReadOnly && permission.isChange()) {
            // Upstash's MCP server looks for these first three words, and then hides its tools that write.
            return Optional.of("Readonly API key: "
                    + (isOperator() ? "changes require the role 'admin'" : "it cannot change anything"));
        }
        boolean needsDatabases = permission == Permission.VIEW_DATABASES || permission == Permission.MANAGE_DATABASES;
        return needsDatabases && !role.usesDatabases()
                ? Optional.of("the role '" + role.word() + "' has no access to databases")
                : Optional.empty();
    }

    /** The name in audit logs, which tells an account from an operator of the same name. */
    public String actor() {
        return (isOperator() ? "operator " : "account ") + name;
    }
}
