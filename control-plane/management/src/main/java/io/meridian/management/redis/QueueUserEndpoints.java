// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.identity.Permission;
import io.meridian.management.json.Doc;
import io.meridian.management.plan.Plans;
import io.meridian.proto.DatabaseRecord;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.function.Consumer;

/**
 * Upstash's routes for QStash users. A user is a database's queue, and has the {@code database_id} as its {@code id},
 * so <b>each change also applies to the Redis database</b>. No route wakes a database.
 *
 * <p>A node without a token key shows the tokens only in the result of a rotation.
 */
public record QueueUserEndpoints(
        DatabaseLookup lookup, DatabaseChanges changes, SettingEndpoints settings, QueueUsers users, Plans plans) {
    private static final String BASE = "/v2/qstash/";

    /** QStash's name for the plan that Redis databases call {@code payg}. */
    private static final String PAID = "paid";

    record SetQueuePlan(
            @Doc("A plan of the cluster. 'paid' stands for 'payg'.")
            String planName) {}

    record MoveQueueToTeam(String qstashId, String targetTeamId) {}

    public List<Endpoint> endpoints() {
        String stored = "Stores a flag of the database that has no effect.";
        return List.of(
                Endpoint.named(
                                "listQStashUsers",
                                "Lists the queues of the caller's databases, oldest first.",
                                Permission.VIEW_DATABASES)
                        .at(HttpMethod.GET, BASE + "users")
                        .query("credentials", "'show' or 'hide' the tokens. By default only operators get none.")
                        .returnsList(QueueUser.class, this::list),
                Endpoint.named(
                                "getFirstQStashUser",
                                "Shows the queue of the caller's oldest database.",
                                Permission.VIEW_DATABASES)
                        .at(HttpMethod.GET, BASE + "user")
                        .query("credentials", "'hide' leaves the tokens out.")
                        .returns(QueueUser.class, call -> show(call, oldest(call))),
                Endpoint.named("getQStashUser", "Shows a database's queue.", Permission.VIEW_DATABASES)
                        .at(HttpMethod.GET, BASE + "user/{id}")
                        .query("credentials", "'hide' leaves the tokens out.")
                        .returns(QueueUser.class, call -> show(call, lookup.require(call, call.path("id")))),
                Endpoint.named(
                                "listQStashAddresses",
                                "Lists the IPv4 addresses from which deliveries come.",
                                Permission.VIEW_ACCOUNT)
                        .at(HttpMethod.GET, BASE + "ipv4")
                        .returnsList(String.class, _ -> addresses()),
                post(
                                "rotateQStashToken",
                                "rotate-token/{id}",
                                "Replaces all tokens of the database, including its Redis password, and disconnects their clients.")
                        .returns(QueueUser.class, this::rotate),
                post("setQStashPlan", "set-plan/{id}", "Replaces all limits of the database by those of a plan.")
                        .returnsOk(
                                SetQueuePlan.class,
                                (call, body) -> update(call, edit -> edit.plan(planOf(body.planName())))),
                Endpoint.named(
                                "updateQStashBudget",
                                "Sets the monthly budget of the whole database.",
                                Permission.MANAGE_DATABASES)
                        .at(HttpMethod.PATCH, BASE + "update-budget/{id}")
                        .returnsOk(
                                SettingEndpoints.UpdateBudget.class,
                                (call, body) -> update(call, edit -> edit.budget(body.budget()))),
                post("enableQStashProdPack", "enable-prodpack/{id}", stored)
                        .returnsOk(call -> update(call, edit -> edit.echo(Echoed.PROD_PACK, true))),
                post("disableQStashProdPack", "disable-prodpack/{id}", stored)
                        .returnsOk(call -> update(call, edit -> edit.echo(Echoed.PROD_PACK, false))),
                post(
                                "moveQStashToTeam",
                                "move-to-team",
                                "Gives the database, with its keys, to one of the caller's teams.")
                        .returnsOk(
                                MoveQueueToTeam.class,
                                (call, body) -> settings.moveToTeam(
                                        call, new SettingEndpoints.MoveToTeam(body.qstashId(), body.targetTeamId()))));
    }

    private static Endpoint.Builder post(String name, String path, String summary) {
        return Endpoint.named(name, summary, Permission.MANAGE_DATABASES).at(HttpMethod.POST, BASE + path);
    }

    /** Upstash's MCP server publishes with the first token that it finds, which must not be that of some tenant. */
    private List<QueueUser> list(ApiCall call) {
        boolean showsSecrets =
                DatabaseEndpoints.showsSecrets(call, !call.principal().isOperator());
        return DatabaseEndpoints.lazyViews(lookup.visibleTo(call), record -> users.of(call, record, showsSecrets));
    }

    private QueueUser show(ApiCall call, DatabaseRecord record) {
        return users.of(call, record, DatabaseEndpoints.showsSecrets(call, true));
    }

    /** The oldest, so that a further database changes nothing for a client that cannot name one. */
    private DatabaseRecord oldest(ApiCall call) {
        if (call.principal().isOperator()) {
            throw ApiErrors.invalid("an operator has no queue of its own: use " + BASE + "user/ and a 'database_id'");
        }
        return lookup.visibleTo(call).stream()
                .findFirst()
                .orElseThrow(() -> call.missing("queue: each database has one, so create a database first"));
    }

    /** An empty list would make a firewall's script block all deliveries. */
    private List<String> addresses() {
        List<String> all = users.states().deliveryAddresses();
        if (all.isEmpty()) {
            throw ApiErrors.notFound("the addresses are unknown: the operator has not set 'queue.source-addresses'");
        }
        return all.stream().filter(address -> !address.contains(":")).toList();
    }

    private QueueUser rotate(ApiCall call) {
        ManagedDatabases.Issued rotated = changes.rotateTokens(call, call.path("id"), issued -> {
            users.token(call, issued.record(), issued.tokens())
                    .ifPresent(token -> call.unknownOutcomeField("token", token));
            users.readOnlyToken(call, issued.record(), issued.tokens())
                    .ifPresent(token -> call.unknownOutcomeField("read_only_token", token));
        });
        return users.of(call, rotated.record(), rotated.tokens());
    }

    private String planOf(String name) {
        return name.equals(PAID) && plans.find(PAID).isEmpty() ? "payg" : name;
    }

    private void update(ApiCall call, Consumer<DatabaseEdit> change) {
        var _ = changes.update(call, call.path("id"), change);
    }
}
