// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.management.account.Directory;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.identity.Owners;
import io.meridian.management.identity.Permission;
import io.meridian.management.identity.Principal;
import io.meridian.management.identity.TeamRole;
import io.meridian.management.identity.Teams;
import io.meridian.management.json.Doc;
import io.meridian.proto.DatabaseRecord;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Upstash's endpoints that change one setting each. All are idempotent. */
public final class SettingEndpoints {
    private static final String BASE = "/v2/redis/";

    private final DatabaseChanges changes;
    private final DatabaseViews views;
    private final Directory directory;

    record Rename(String name) {}

    record UpdateRegions(
            @Doc("The whole new set; null for none.") @Nullable
            List<String> readRegions) {}

    record UpdateAllowList(
            @Doc("The whole new list of addresses and CIDR blocks; null allows all.") @Nullable
            List<String> allowedIps) {}

    record UpdateBudget(@Doc("Per month; 0 for none.") long budget) {}

    record ChangePlan(
            @Doc("Required, unless 'plan' is given.") @Nullable
            String planName,

            @Doc("Another spelling of 'plan_name'.") @Nullable
            String plan,

            @Nullable Boolean autoUpgrade,
            @Nullable Boolean prodPackEnabled) {}

    record MoveToTeam(String databaseId, String teamId) {}

    public SettingEndpoints(DatabaseChanges changes, DatabaseViews views, Directory directory) {
        this.changes = changes;
        this.views = views;
        this.directory = directory;
    }

    public List<Endpoint> endpoints() {
        String stored = "Stores a flag that has no effect.";
        return List.of(
                post("renameDatabase", "rename", "Changes the label. Addresses and tokens stay.")
                        .returns(
                                Rename.class,
                                RedisDatabase.class,
                                (call, body) -> views.of(call, update(call, edit -> edit.label(body.name())), true)),
                post("enableTls", "enable-tls", stored)
                        .returns(
                                RedisDatabase.class,
                                call -> views.of(call, update(call, edit -> edit.echo(Echoed.TLS, true)), true)),
                toggle(
                        "enableEviction",
                        "enable-eviction",
                        "Evicts keys at the memory limit.",
                        edit -> edit.eviction(true)),
                toggle(
                        "disableEviction",
                        "disable-eviction",
                        "Refuses writes at the memory limit.",
                        edit -> edit.eviction(false)),
                toggle("enableAutoUpgrade", "enable-autoupgrade", stored, edit -> edit.echo(Echoed.AUTO_UPGRADE, true)),
                toggle(
                        "disableAutoUpgrade",
                        "disable-autoupgrade",
                        stored,
                        edit -> edit.echo(Echoed.AUTO_UPGRADE, false)),
                toggle("enableProdPack", "enable-prodpack", stored, edit -> edit.echo(Echoed.PROD_PACK, true)),
                toggle("disableProdPack", "disable-prodpack", stored, edit -> edit.echo(Echoed.PROD_PACK, false)),
                post("updateRegions", "update-regions", "Replaces the read regions.")
                        .returnsOk(
                                UpdateRegions.class,
                                (call, body) -> update(call, edit -> edit.readRegions(orNone(body.readRegions())))),
                post("updateAllowList", "update-allowlist", "Replaces the IP allow-list.")
                        .returnsOk(
                                UpdateAllowList.class,
                                (call, body) -> update(call, edit -> edit.allowedIps(orNone(body.allowedIps())))),
                Endpoint.named("updateBudget", "Sets the monthly budget.", Permission.MANAGE_DATABASES)
                        .at(HttpMethod.PATCH, BASE + "update-budget/{id}")
                        .returnsOk(
                                UpdateBudget.class, (call, body) -> update(call, edit -> edit.budget(body.budget()))),
                post("changePlan", "change-plan", "Replaces all limits by those of a plan.")
                        .at(HttpMethod.POST, BASE + "{id}/change-plan")
                        .returnsOk(ChangePlan.class, this::changePlan),
                Endpoint.named(
                                "moveToTeam",
                                "Gives a database to one of the caller's teams.",
                                Permission.MANAGE_DATABASES)
                        .at(HttpMethod.POST, BASE + "move-to-team")
                        .returnsOk(MoveToTeam.class, this::moveToTeam));
    }

    private static Endpoint.Builder post(String name, String verb, String summary) {
        return Endpoint.named(name, summary, Permission.MANAGE_DATABASES).at(HttpMethod.POST, BASE + verb + "/{id}");
    }

    private Endpoint toggle(String name, String verb, String summary, Consumer<DatabaseEdit> change) {
        return post(name, verb, summary).returnsOk(call -> update(call, change));
    }

    private DatabaseRecord update(ApiCall call, Consumer<DatabaseEdit> change) {
        return changes.update(call, call.path("id"), change);
    }

    private static List<String> orNone(@Nullable List<String> list) {
        return list == null ? List.of() : list;
    }

    private void changePlan(ApiCall call, ChangePlan body) {
        String plan = body.planName() == null ? body.plan() : body.planName();
        if (plan == null) {
            throw ApiErrors.invalid("'plan_name' is missing");
        }
        update(
                call,
                edit -> edit.plan(plan)
                        .echo(Echoed.AUTO_UPGRADE, body.autoUpgrade())
                        .echo(Echoed.PROD_PACK, body.prodPackEnabled()));
    }

    void moveToTeam(ApiCall call, MoveToTeam body) {
        // The former owner no longer finds the database when it repeats the request.
        call.revoke(() -> changeOwner(call, body));
    }

    private void changeOwner(ApiCall call, MoveToTeam body) {
        Principal caller = call.principal();
        if (!caller.role().managesMembers()) {
            throw ApiErrors.forbidden("only a team's owner and admins may move its databases");
        }
        changes.update(call, body.databaseId(), edit -> edit.owner(Owners.ofTeam(body.teamId())), batch -> {
            // By the account's role, because a team's key has none in another team.
            TeamRole role = caller.isOperator()
                    ? directory.membership(call, batch, body.teamId()).role()
                    : Teams.read(batch, body.teamId())
                            .flatMap(team -> Teams.roleOf(team, caller.name()))
                            .orElseThrow(() -> call.missing("team"));
            if (!role.usesDatabases()) {
                throw ApiErrors.forbidden("the role '" + role.word() + "' cannot add databases to a team");
            }
        });
    }
}
