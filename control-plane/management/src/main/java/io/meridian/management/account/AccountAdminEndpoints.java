// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.account;

import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.records.RecordBatch;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiDispatcher;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.audit.AuditTrail;
import io.meridian.management.identity.ApiKeys;
import io.meridian.management.identity.OwnerVersions;
import io.meridian.management.identity.Owners;
import io.meridian.management.identity.Permission;
import io.meridian.management.identity.StoredAccounts;
import io.meridian.management.json.Doc;
import io.meridian.proto.AccountRecord;
import io.meridian.proto.DatabaseRecord;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets operators list, create, disable and delete accounts. In a path, the id is an account's {@code name}. A
 * configured account changes only with the configuration.
 */
public final class AccountAdminEndpoints {
    private final Directory directory;
    private final DatabaseRecords databases;
    private final AuditTrail trail;

    record CreateAccount(String email) {}

    record ChangeAccount(
            @Doc("A disabled account's sessions end, and its keys stop working. Its databases and their tokens stay.")
            boolean disabled) {}

    record AccountView(
            String name,
            @Nullable String email,
            boolean configured,

            @Doc("The identity provider of a person who has signed in.") @Nullable
            String issuer,

            @Nullable String operatorRole,
            boolean disabled,
            long databases,
            long sessions) {}

    public AccountAdminEndpoints(Directory directory, DatabaseRecords databases, AuditTrail trail) {
        this.directory = directory;
        this.databases = databases;
        this.trail = trail;
    }

    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.named("listAccounts", "Lists all accounts.", Permission.VIEW_CLUSTER)
                        .at(HttpMethod.GET, "/v2/accounts")
                        .returnsList(AccountView.class, this::list),
                Endpoint.named(
                                "createAccount",
                                "Creates an account for API keys, which cannot sign in.",
                                Permission.MANAGE_CLUSTER)
                        .at(HttpMethod.POST, "/v2/accounts")
                        .returns(CreateAccount.class, AccountView.class, this::create),
                Endpoint.named("changeAccount", "Disables or enables an account.", Permission.MANAGE_CLUSTER)
                        .at(HttpMethod.PATCH, "/v2/accounts/{id}")
                        .returns(ChangeAccount.class, AccountView.class, this::change),
                Endpoint.named(
                                "deleteAccount",
                                "Deletes an account that has no databases and is in no team.",
                                Permission.MANAGE_CLUSTER)
                        .at(HttpMethod.DELETE, "/v2/accounts/{id}")
                        .returnsOk(call -> call.revoke(() -> delete(call))));
    }

    private List<AccountView> list(ApiCall call) {
        if (!directory.store().trySync()) {
            call.responseHeader(ApiDispatcher.STALE_HEADER, "true");
        }
        Stream<AccountView> configured = directory.accounts().configured().stream()
                .map(account -> new AccountView(
                        account.name(),
                        account.email().orElse(null),
                        true,
                        null,
                        null,
                        false,
                        databasesOf(account.name()),
                        0));
        return Stream.concat(configured, directory.accounts().stored().all().map(this::viewOf))
                .toList();
    }

    private AccountView create(ApiCall call, CreateAccount body) {
        String email = ApiErrors.requireEmail("email", body.email());
        AccountRecord account = AccountRecord.newBuilder()
                .setName(StoredAccounts.nameFor(email, email))
                .setEmail(email)
                .setCreatedMillis(directory.store().clock().wallMillis())
                .build();
        directory.store().change(batch -> {
            if (StoredAccounts.read(batch, account.getName()).isPresent()
                    || directory.accounts().find(email).isPresent()) {
                throw ApiErrors.conflict("an account has this address already");
            }
            directory.requireRoomForAccount();
            StoredAccounts.write(batch, account);
            batch.markAsGrant();
            call.audit(batch, account.getName(), AuditAction.CREATE_ACCOUNT, account.getName(), email);
        });
        return viewOf(account);
    }

    private AccountView change(ApiCall call, ChangeAccount body) {
        return viewOf(directory.store().compute(batch -> {
            boolean wasDisabled = read(call, batch).getDisabled();
            AccountRecord account =
                    read(call, batch).toBuilder().setDisabled(body.disabled()).build();
            String name = account.getName();
            StoredAccounts.write(batch, account);
            if (wasDisabled || body.disabled()) {
                // Also when it is enabled again, because a sign-in may have finished while it was being disabled.
                directory.sessions().revokeAll(batch, name);
                directory.dropInvitationsBy(batch, name, Optional.empty());
            }
            batch.markAsRevocation();
            batch.markAsRelease();
            call.audit(
                    batch,
                    name,
                    body.disabled() ? AuditAction.DISABLE_ACCOUNT : AuditAction.ENABLE_ACCOUNT,
                    name,
                    account.getEmail());
            return account;
        }));
    }

    private void delete(ApiCall call) {
        directory.store().change(batch -> {
            AccountRecord account = read(call, batch);
            String name = account.getName();
            directory.versions().freeze(batch, name);
            if (databasesOf(name) > 0 || directory.teams().of(name).findAny().isPresent()) {
                throw ApiErrors.conflict(
                        "the account has databases or is in a team: remove those first, or disable it");
            }
            directory.keys().ownedBy(name).forEach(key -> ApiKeys.revoke(batch, key));
            directory.sessions().revokeAll(batch, name);
            directory.dropInvitationsBy(batch, name, Optional.empty());
            trail.clear(batch, name);
            OwnerVersions.delete(batch, name);
            StoredAccounts.delete(batch, name);
            batch.markAsRevocation();
            batch.markAsRelease();
            call.audit(batch, Owners.OPERATORS, AuditAction.DELETE_ACCOUNT, name, account.getEmail());
        });
    }

    private AccountRecord read(ApiCall call, RecordBatch batch) {
        String name = call.path("id");
        if (directory.accounts().configured().stream()
                .anyMatch(account -> account.name().equals(name))) {
            throw ApiErrors.conflict(
                    "this account is part of the configuration: change it under 'management.accounts'");
        }
        return StoredAccounts.read(batch, name).orElseThrow(() -> call.missing("account"));
    }

    private long databasesOf(String account) {
        return databases
                .ownedBy(account)
                .filter(record -> record.getState() != DatabaseRecord.State.DELETING)
                .count();
    }

    private AccountView viewOf(AccountRecord account) {
        return new AccountView(
                account.getName(),
                nullIfEmpty(account.getEmail()),
                false,
                nullIfEmpty(account.getIssuer()),
                nullIfEmpty(account.getOperatorRole()),
                account.getDisabled(),
                databasesOf(account.getName()),
                directory.sessions().of(account.getName()).count());
    }

    private static @Nullable String nullIfEmpty(String text) {
        return text.isEmpty() ? null : text;
    }
}
