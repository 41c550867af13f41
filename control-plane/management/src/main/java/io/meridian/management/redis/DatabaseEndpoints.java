// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.engine.Casing;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.identity.Owners;
import io.meridian.management.identity.Permission;
import io.meridian.management.json.Doc;
import io.meridian.management.plan.DatabaseLimits;
import io.meridian.management.plan.Plans;
import io.meridian.metadata.Consistency;
import io.meridian.proto.DatabaseRecord;
import io.netty.handler.codec.http.HttpMethod;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates, lists, shows, updates and deletes databases. None of this wakes a database, except to move it.
 *
 * <p>A creation is safe to repeat with the same {@code Idempotency-Key} and name: it returns the database of the first
 * request, even if that was renamed, and ignores the other fields. It gets 409 if the database has another owner now,
 * or was deleted in the last 24 hours. If a failover has lost the first request, it creates a new database, and the
 * cluster drops the unused one.
 *
 * <p>Only a node with a token key shows tokens again, and has signing keys. No account sees the databases of the
 * configuration files; adopt one to change it here.
 */
public final class DatabaseEndpoints {
    static final String IDEMPOTENCY_KEY = "Idempotency-Key";
    private static final String GLOBAL = "global";

    private final DatabaseLookup lookup;
    private final DatabaseChanges changes;
    private final DatabaseViews views;
    private final Plans plans;

    record CreateDatabase(
            @Doc("Required, unless 'name' is given.") @Nullable
            String databaseName,

            @Doc("Another spelling of 'database_name'.") @Nullable
            String name,

            @Doc("A region's name or alias. Required, unless 'region' names one.") @Nullable
            String primaryRegion,

            @Doc("'global', or a single region instead of 'primary_region'.") @Nullable
            String region,

            @Doc("The other regions that get replicas.") @Nullable
            List<String> readRegions,

            @Doc("A named set of limits; by default the cluster's default plan.") @Nullable
            String plan,

            @Doc("Turns on the policy allkeys-lru.") @Nullable
            Boolean eviction,

            @Doc("The monthly spending limit; 0 for none. It has no effect without prices.") @Nullable
            Long budget,

            @Doc("Makes both default consistency levels linearizable.") @Nullable
            Boolean consistent,

            @Doc("Has no effect.") @Nullable Boolean tls,

            @Doc("Has no effect.") @Nullable Boolean multizone,
            @Doc("Has no effect.") @Nullable Boolean autoUpgrade,
            @Doc("Has no effect.") @Nullable Boolean prodPackEnabled,

            @Doc("Differences from the plan. Only an operator may exceed it.") @Nullable
            DatabaseLimits limits,

            @Doc("As in Redis; overrides 'eviction'.") @Nullable
            String evictionPolicy,

            @Doc("The default levels of reads. A new database has region, from feature level 5.") @Nullable
            DefaultConsistency consistency,

            @Doc("Gives it a Raft group of its own.") @Nullable
            Boolean dedicated,

            @Doc("The loss that it survives: node, or region. That needs two read regions, by default the nearest.")
            @Nullable
            String survive,

            @Doc("The only addresses and CIDR blocks from which it may be used.") @Nullable
            List<String> allowedIps,

            @Doc("Another spelling of 'allowed_ips'.") @Nullable
            List<String> allowedIpRanges,

            @Doc("Accepts only signed REST requests.") @Nullable
            Boolean requiresSignature,

            @Doc("The team that gets it. Needs a key of that team, or an operator.") @Nullable
            String teamId,

            @Doc("For operators: an account, or 'team:' and a team's id.") @Nullable
            String owner) {}

    /** An absent field stays as it is. */
    record UpdateDatabase(
            @Doc("Its new label. Addresses and tokens stay.") @Nullable
            String databaseName,

            @Doc("Another spelling of 'database_name'.") @Nullable
            String name,

            @Doc("A region's name or alias. The database moves there.") @Nullable
            String primaryRegion,

            @Doc("The whole new set of other regions that get replicas.") @Nullable
            List<String> readRegions,

            @Doc("Replaces all limits by the plan's, before 'limits' is applied.") @Nullable
            String plan,

            @Doc("Turning it on selects allkeys-lru, unless the policy already evicts.") @Nullable
            Boolean eviction,

            @Doc("The monthly spending limit; 0 for none. It has no effect without prices.") @Nullable
            Long budget,

            @Doc("Differences from the plan. Only an operator may exceed it.") @Nullable
            DatabaseLimits limits,

            @Doc("As in Redis; overrides 'eviction'.") @Nullable
            String evictionPolicy,

            @Doc("The default levels of reads. A new database has region, from feature level 5.") @Nullable
            DefaultConsistency consistency,

            @Doc("Gives it a Raft group of its own.") @Nullable
            Boolean dedicated,

            @Doc("The loss that it survives: node, or region. That needs two read regions, by default the nearest.")
            @Nullable
            String survive,

            @Doc("The only addresses and CIDR blocks from which it may be used.") @Nullable
            List<String> allowedIps,

            @Doc("Another spelling of 'allowed_ips'.") @Nullable
            List<String> allowedIpRanges,

            @Doc("Accepts only signed REST requests.") @Nullable
            Boolean requiresSignature,

            @Doc("The topics that the read-only token may read: none, ordinary, or all, which includes change feeds.")
            @Nullable
            String readOnlyTopics,

            @Doc("For operators: an account, or 'team:' and a team's id.") @Nullable
            String owner) {
        boolean isEmpty() {
            return Stream.of(
                            databaseName,
                            name,
                            primaryRegion,
                            readRegions,
                            plan,
                            eviction,
                            budget,
                            limits,
                            evictionPolicy,
                            consistency,
                            dedicated,
                            survive,
                            allowedIps,
                            allowedIpRanges,
                            requiresSignature,
                            readOnlyTopics,
                            owner)
                    .allMatch(Objects::isNull);
        }
    }

    public DatabaseEndpoints(DatabaseLookup lookup, DatabaseChanges changes, DatabaseViews views, Plans plans) {
        this.lookup = lookup;
        this.changes = changes;
        this.views = views;
        this.plans = plans;
    }

    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.named(
                                "listDatabases",
                                "Lists the caller's databases, oldest first.",
                                Permission.VIEW_DATABASES)
                        .at(HttpMethod.GET, "/v2/redis/databases")
                        .allowsDatabaseTokens()
                        .query("search", "Only those whose label, name or id contains this text, in any case.")
                        .query("owner", "Only those of this owner.")
                        .query("offset", "How many to skip. The header X-Total-Count has the number of all matches.")
                        .query("limit", "The most to return; by default all.")
                        .query("credentials", "'show' includes the tokens; by default they are left out.")
                        .returnsList(RedisDatabase.class, this::list),
                Endpoint.named("createDatabase", "Creates a database, ready for use.", Permission.MANAGE_DATABASES)
                        .at(HttpMethod.POST, "/v2/redis/database")
                        .header(IDEMPOTENCY_KEY, "A request with the same key and name returns the same database.")
                        .returns(CreateDatabase.class, RedisDatabase.class, this::create),
                Endpoint.named("getDatabase", "Shows a database.", Permission.VIEW_DATABASES)
                        .at(HttpMethod.GET, "/v2/redis/database/{id}")
                        .allowsDatabaseTokens()
                        .query("credentials", "'hide' leaves the tokens out.")
                        .returns(
                                RedisDatabase.class,
                                call -> views.of(
                                        call, lookup.require(call, call.path("id")), showsSecrets(call, true))),
                Endpoint.named("updateDatabase", "Changes several settings, all or none.", Permission.MANAGE_DATABASES)
                        .at(HttpMethod.PATCH, "/v2/redis/database/{id}")
                        .returns(UpdateDatabase.class, RedisDatabase.class, this::update),
                Endpoint.named("deleteDatabase", "Deletes a database and its data.", Permission.MANAGE_DATABASES)
                        .at(HttpMethod.DELETE, "/v2/redis/database/{id}")
                        .returnsOk(call -> call.revoke(() -> changes.delete(call, call.path("id")))),
                Endpoint.named(
                                "resetPassword",
                                "Replaces all tokens, and disconnects their clients.",
                                Permission.MANAGE_DATABASES)
                        .at(HttpMethod.POST, "/v2/redis/reset-password/{id}")
                        .returns(
                                RedisDatabase.class,
                                call -> views.of(call, changes.rotateTokens(call, call.path("id")))));
    }

    static boolean showsSecrets(ApiCall call, boolean byDefault) {
        return switch (call.query("credentials").orElse(byDefault ? "show" : "hide")) {
            case "show" -> true;
            case "hide" -> false;
            default -> throw ApiErrors.invalid("the parameter 'credentials' must be show or hide");
        };
    }

    private List<RedisDatabase> list(ApiCall call) {
        String search = Casing.lower(call.query("search").orElse(""));
        Optional<String> owner = call.query("owner");
        boolean showsSecrets = showsSecrets(call, false);
        List<DatabaseRecord> matches = lookup.visibleTo(call).stream()
                .filter(record -> owner.map(record.getOwner()::equals).orElse(true))
                .filter(record -> Stream.of(record.getLabel(), record.getName(), record.getUuid())
                        .anyMatch(text -> Casing.lower(text).contains(search)))
                .toList();
        call.responseHeader("X-Total-Count", Integer.toString(matches.size()));
        List<DatabaseRecord> page = matches.stream()
                .skip(call.count("offset", 0))
                .limit(call.count("limit", matches.size()))
                .toList();
        return lazyViews(page, record -> views.of(call, record, showsSecrets));
    }

    /** Ten thousand views would take 20 MB, so each is made when it is sent. */
    static <V> List<V> lazyViews(List<DatabaseRecord> page, Function<DatabaseRecord, V> view) {
        return new AbstractList<>() {
            @Override
            public V get(int index) {
                return view.apply(page.get(index));
            }

            @Override
            public int size() {
                return page.size();
            }
        };
    }

    private RedisDatabase create(ApiCall call, CreateDatabase body) {
        String label = given(body.databaseName())
                .or(() -> given(body.name()))
                .orElseThrow(() -> ApiErrors.invalid("'database_name' is missing"));
        Optional<String> primary = given(body.primaryRegion());
        Optional<String> single = given(body.region()).filter(region -> !region.equals(GLOBAL));
        if (primary.isPresent() && single.isPresent() && !primary.equals(single)) {
            throw ApiErrors.invalid("'region' must be 'global' if 'primary_region' names a region");
        }
        String home = primary.or(() -> single).orElseThrow(() -> ApiErrors.invalid("'primary_region' is missing"));
        String owner = changes.resolveOwner(call, namedOwner(call, body));
        String linearizable = Consistency.LINEARIZABLE.text();
        boolean isConsistent = Objects.requireNonNullElse(body.consistent(), false);
        ManagedDatabases.Issued issued = changes.create(
                call,
                call.header(IDEMPOTENCY_KEY).orElse(""),
                edit -> edit.label(label)
                        .owner(owner)
                        .home(home)
                        .readRegions(body.readRegions())
                        .dedicated(body.dedicated())
                        .survive(given(body.survive()).orElse(null), body.readRegions())
                        .plan(given(body.plan()).orElse(plans.defaultName()))
                        .limits(body.limits())
                        .eviction(body.eviction())
                        .evictionPolicy(body.evictionPolicy())
                        .consistency(isConsistent ? new DefaultConsistency(linearizable, linearizable) : null)
                        .consistency(body.consistency())
                        .allowedIps(allowList(body.allowedIps(), body.allowedIpRanges()))
                        .requiresSignature(body.requiresSignature())
                        .budget(body.budget())
                        .echo(Echoed.SINGLE_REGION, primary.isEmpty() ? true : null)
                        .echo(Echoed.TLS, body.tls())
                        .echo(Echoed.MULTIZONE, body.multizone())
                        .echo(Echoed.AUTO_UPGRADE, body.autoUpgrade())
                        .echo(Echoed.PROD_PACK, body.prodPackEnabled()));
        return views.of(call, issued);
    }

    private static String namedOwner(ApiCall call, CreateDatabase body) {
        Optional<String> team = given(body.teamId()).map(Owners::ofTeam);
        String named =
                given(body.owner()).or(() -> team).orElse(call.principal().owner());
        if (team.isPresent() && !team.get().equals(named)) {
            throw ApiErrors.invalid("'owner' and 'team_id' name different owners");
        }
        if (team.isPresent()
                && !call.principal().isOperator()
                && !named.equals(call.principal().owner())) {
            throw ApiErrors.forbidden("to create a database for a team, use a key of that team");
        }
        return named;
    }

    private static @Nullable List<String> allowList(@Nullable List<String> ips, @Nullable List<String> ranges) {
        if (ips != null && ranges != null && !ips.equals(ranges)) {
            throw ApiErrors.invalid("'allowed_ips' and 'allowed_ip_ranges' differ: give only one of them");
        }
        return ips == null ? ranges : ips;
    }

    /** A client that sends back what it has read gives both fields, with the database's fixed name in 'name'. */
    private @Nullable String newLabel(ApiCall call, UpdateDatabase body) {
        String name = body.name();
        String label = body.databaseName();
        if (name != null
                && label != null
                && !name.equals(label)
                && !name.equals(lookup.requireManaged(call, call.path("id")).getName())) {
            throw ApiErrors.invalid("'database_name' and 'name' differ: give only one of them");
        }
        return label == null ? name : label;
    }

    /** Clients written in Go send an empty string for a field that is not set. */
    private static Optional<String> given(@Nullable String text) {
        return Optional.ofNullable(text).filter(set -> !set.isEmpty());
    }

    private RedisDatabase update(ApiCall call, UpdateDatabase body) {
        if (body.isEmpty()) {
            throw ApiErrors.invalid("the body has no setting that can be changed; /v2/openapi.json lists them");
        }
        String label = newLabel(call, body);
        String owner = body.owner() == null ? null : changes.resolveOwner(call, body.owner());
        DatabaseRecord updated = changes.update(
                call,
                call.path("id"),
                edit -> edit.label(label)
                        .owner(owner)
                        .home(body.primaryRegion())
                        .readRegions(body.readRegions())
                        .dedicated(body.dedicated())
                        .survive(body.survive(), body.readRegions())
                        .plan(body.plan())
                        .limits(body.limits())
                        .eviction(body.eviction())
                        .evictionPolicy(body.evictionPolicy())
                        .consistency(body.consistency())
                        .allowedIps(allowList(body.allowedIps(), body.allowedIpRanges()))
                        .requiresSignature(body.requiresSignature())
                        .readOnlyTopics(body.readOnlyTopics())
                        .budget(body.budget()));
        return views.of(call, updated, true);
    }
}
