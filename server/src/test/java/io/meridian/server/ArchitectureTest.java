// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.conditions.ArchConditions.callMethodWhere;
import static com.tngtech.archunit.lang.conditions.ArchConditions.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.meridian.time.NodeClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Enforces the dependency rules that Maven modules cannot express: package order and library ownership. */
final class ArchitectureTest {
    /**
     * Every production package below {@code io.meridian}, lowest first, with one paragraph per Maven module. A package
     * may depend only on packages before it.
     */
    private static final String PACKAGE_ORDER = """
            time failpoint proto rpc

            lua lua.text lua.runtime lua.compiler lua.library.common lua.library.string lua.library.json
            lua.library.binary lua.library

            engine engine.budget engine.codec engine.lock engine.ordered engine.segment engine.value engine.rdb engine.acl engine.pubsub engine.eviction engine.memory engine.notify
            engine.database engine.topic.model engine.placement engine.queue.model engine.usage
            engine.script engine.part engine.packed engine.cold engine.query engine.keyspace engine.option engine.command
            engine.topic.capture engine.topic engine.topic.redis engine.topic.saved engine.queue
            engine.collection engine.report engine.entry engine.index engine.apply
            engine.family.string engine.family.bitmap
            engine.family.hyperloglog engine.family.list engine.family.set engine.family.zset engine.family.geo
            engine.family.hash engine.family.stream engine.family.json.document engine.family.json.path
            engine.family.json engine.family.array engine.family.vector.filter engine.family.vector
            engine.family.sketch engine.family.timeseries engine.family.upstashsearch
            engine.family.search.expression engine.family.search
            engine.family.generic engine.family.dump engine.family.script engine.family.pubsub
            engine.family.acl engine.family.connection engine.family.cluster engine.family.server
            engine.family.catalog
            engine.queue.inspect
            engine.queue.schedule engine.queue.manage
            engine.queue.workflow.model engine.queue.workflow
            engine.family.operation engine.family.queue
            engine.topic.admin engine.topic.compaction engine.topic.group engine.topic.transaction engine.topic.instance
            engine.family.topic engine.family

            metadata.scram metadata.limit metadata metadata.pin

            index.document index.source index.search index.files index.collection
            index.upstash.field index.upstash.filter index.upstash.aggregation index.upstash
            index.redis.document index.redis.query index.redis.aggregate index.redis
            index

            store.time store.timer store.lock store.memory store.log store.files store.identity store.wire
            store.peer store.transport store.segment store.segment.repair store.common store.disk store.cold store.backup
            store.lost store.handoff store.logstorage
            store.propose store.state store.spill store.sleep store.expiry store.eviction store.snapshot store.raft store.read
            store.membership store.leader store.legacy store

            router.audit router.trace router.token router.budget router.common router.stats router.listener
            router.local router.peer router.route router.acl router.quota router.consistency router.propose
            router.tracking router.pubsub router.script router.feed router.forward router.session router.blocking
            router.edge.protocol router.edge.registry router.edge
            router.diagnostics router.embedding router.service router

            http

            console

            resp

            rest.message rest.signature rest.parse rest.transport rest.events rest.dialect rest.vector.text rest.vector rest

            control.common control.alarm control.operation control.doctor control.records control.catalog control.usage
            control.identity control.controller control.migration
            control.move control.capacity control.placement control.replay control.backup control.backup.database

            graphql.schema graphql.document graphql.response graphql

            edge.common edge.origin
            edge.link edge.cache edge.resp edge.rest
            edge

            queue.destination
            queue.common queue.api queue.json queue.options
            queue.send
            queue.paging queue.inspect queue.workflow
            queue.schedule queue.dispatch queue.manage
            queue.publish queue.gateway queue

            kafka.api kafka.record kafka.admin kafka.cluster kafka.produce kafka.fetch
            kafka.maintenance kafka.session
            kafka.leader kafka.compaction kafka.group.shard kafka.group kafka.transaction
            kafka.instance kafka.rest kafka.stream
            kafka.sasl kafka.wire kafka.manage kafka

            management.json management.identity management.audit management.api management.account management.signin
            management.plan
            management.cluster
            management.region management.redis management.backup management.usage management.diagnostics
            management.kafka management

            server.config.schema server.config server.embedding server.log server.tls server.metrics server.trace server.audit
            server.admin server.info server.jvm server.node server.edge server.setup
            server.cli server.demo server
            """;

    private static final List<String> PACKAGES = Pattern.compile("\\s+")
            .splitAsStream(PACKAGE_ORDER)
            .map(name -> "io.meridian." + name)
            .toList();

    private static final int PACKAGE_CLASSES_MAX = 32;

    /** How many top-level classes may all depend on each other. */
    private static final int CYCLE_CLASSES_MAX = 20;

    private static final int KEYSPACE_CYCLE_CLASSES_MAX = 4;

    /** The minimum number of classes per module, because a rule that sees no classes passes vacuously. */
    private static final Map<String, Integer> CLASSES_MIN = Map.ofEntries(
            Map.entry("proto", 20),
            Map.entry("rpc", 2),
            Map.entry("lua", 60),
            Map.entry("engine", 130),
            Map.entry("metadata", 15),
            Map.entry("index", 15),
            Map.entry("store", 100),
            Map.entry("router", 60),
            Map.entry("http", 12),
            Map.entry("console", 1),
            Map.entry("resp", 8),
            Map.entry("rest", 12),
            Map.entry("control", 60),
            Map.entry("management", 30),
            Map.entry("server", 50));

    private static JavaClasses all = new ClassFileImporter().importClasses();

    @BeforeAll
    static void read() {
        all = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("-tests.jar") && !location.contains("/test-classes/"))
                .withImportOption(location -> !location.contains("/io/meridian/testkit/"))
                .importPackages("io.meridian");
    }

    @Test
    void allModulesAreSeen() {
        CLASSES_MIN.forEach((module, min) -> assertThat(
                        all.stream().filter(seen -> seen.getPackageName().startsWith("io.meridian." + module)))
                .as(module)
                .hasSizeGreaterThanOrEqualTo(min));
    }

    @Test
    void modulesImportOnlyWhatTheyMay() {
        allows("time");
        allows("failpoint");
        allows("proto");
        allows("rpc");
        allows("lua");
        allows("engine", "lua");
        allows("metadata", "engine", "proto");
        allows("index", "engine");
        allows("store", "engine", "proto", "rpc");
        allows("router", "engine", "metadata", "proto", "rpc");
        allows("resp", "engine", "metadata", "router");
        allows("http");
        allows("console", "http");
        allows("rest", "engine", "http", "metadata", "router");
        allows("graphql", "engine", "http", "metadata", "rest", "router");
        allows("edge", "engine", "http", "metadata", "resp", "rest", "router");
        allows("control", "engine", "metadata", "proto", "router", "rpc", "store");
        allows("queue", "control", "engine", "http", "metadata", "proto", "router", "rpc");
        allows("kafka", "control", "engine", "http", "metadata", "proto", "router", "rpc");
        allows("management", "control", "engine", "http", "kafka", "metadata", "proto", "queue", "router");
        noClasses()
                .that()
                .resideOutsideOfPackage("io.meridian.server..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.meridian.server..")
                .check(all);
    }

    private static void allows(String module, String... imports) {
        List<String> packages = new ArrayList<>(List.of("io.meridian." + module + ".."));
        if (!Set.of("lua", "engine", "metadata").contains(module)) {
            packages.addAll(List.of("io.meridian.time", "io.meridian.failpoint"));
        }
        for (String each : imports) {
            packages.add("io.meridian." + each + "..");
        }
        noClasses()
                .that()
                .resideInAPackage("io.meridian." + module + "..")
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.meridian..")
                        .and(not(resideInAnyPackage(packages.toArray(String[]::new)))))
                .check(all);
    }

    @Test
    void everyPackageIsListedOnce() {
        assertThat(PACKAGES).doesNotHaveDuplicates();
        List<String> unlisted = all.stream()
                .map(JavaClass::getPackageName)
                .distinct()
                .filter(name -> !PACKAGES.contains(name))
                .toList();
        assertThat(unlisted)
                .as("packages missing from PACKAGE_ORDER: add each after the packages that it imports")
                .isEmpty();
    }

    @Test
    void packagesDependOnlyOnEarlierPackages() {
        List<String> violations = new ArrayList<>();
        for (JavaClass origin : all) {
            int position = PACKAGES.indexOf(origin.getPackageName());
            for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
                String target =
                        dependency.getTargetClass().getBaseComponentType().getPackageName();
                if (position >= 0 && PACKAGES.indexOf(target) > position) {
                    violations.add(dependency.getDescription());
                }
            }
        }
        assertThat(violations)
                .as("dependencies on a package that comes later in PACKAGE_ORDER")
                .isEmpty();
    }

    @Test
    void packagesStaySmall() {
        Map<String, Integer> sizes = new TreeMap<>();
        for (JavaClass type : all) {
            boolean isGenerated = type.getPackageName().equals("io.meridian.proto");
            boolean isNested = type.getName().contains("$");
            if (!isGenerated && !isNested && !type.getName().endsWith(".package-info")) {
                sizes.merge(type.getPackageName(), 1, Integer::sum);
            }
        }
        sizes.forEach((name, size) -> assertThat(size)
                .as("top-level classes in %s: split the package by subject", name)
                .isLessThanOrEqualTo(PACKAGE_CLASSES_MAX));
    }

    @Test
    void onlyClassesWithAFallbackCreateHardLinks() {
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.(Folders|RetainedSnapshots)")
                .should()
                .callMethod(Files.class, "createLink", Path.class, Path.class)
                .because("some file systems have none")
                .check(all);
    }

    @Test
    void theKeyspaceAndThePartsKnowNoService() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.meridian.engine.database", "io.meridian.engine.keyspace", "io.meridian.engine.part")
                .should()
                .dependOnClassesThat(describe(
                        "belong to the queue or the topics, which must react through DatabasePart",
                        seen -> seen.getName()
                                .matches("io\\.meridian\\..*(\\.(queue|topic|segment)\\.|Queue|Topic).*")))
                .check(all);
    }

    /** Because of the package order, a cycle lies within one package. */
    @Test
    void classCyclesStaySmall() {
        Map<String, Set<String>> reachable = new TreeMap<>();
        for (JavaClass origin : all.that(not(resideInAnyPackage("io.meridian.proto")))) {
            Set<String> targets = reachable.computeIfAbsent(topLevelNameOf(origin), _ -> new TreeSet<>());
            origin.getDirectDependenciesFromSelf().stream()
                    .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                    .filter(target -> target.getPackageName().equals(origin.getPackageName()))
                    .forEach(target -> targets.add(topLevelNameOf(target)));
        }
        // Warshall's transitive closure.
        reachable.forEach((via, further) -> reachable.values().stream()
                .filter(targets -> targets.contains(via))
                .forEach(targets -> targets.addAll(List.copyOf(further))));
        reachable.forEach((name, targets) -> assertThat(targets.stream()
                        .filter(target ->
                                reachable.getOrDefault(target, Set.of()).contains(name)))
                .as("the cycle of %s: pass in what a class needs, instead of the object that has it", name)
                .hasSizeLessThanOrEqualTo(
                        name.startsWith("io.meridian.engine.keyspace.")
                                ? KEYSPACE_CYCLE_CLASSES_MAX
                                : CYCLE_CLASSES_MAX));
    }

    private static String topLevelNameOf(JavaClass type) {
        return type.getName().replaceAll("\\$.*", "");
    }

    @Test
    void theEngineIsPure() {
        classes()
                .that()
                .resideInAnyPackage("io.meridian.engine..", "io.meridian.lua..")
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                        "io.meridian.engine..",
                        "io.meridian.lua..",
                        "java.lang..",
                        "java.security",
                        "java.text",
                        "java.time",
                        "java.util",
                        "java.util.function..",
                        "java.util.regex..",
                        "java.util.stream..",
                        "java.util.zip..",
                        "java.math..",
                        "java.nio",
                        "java.nio.charset..",
                        "java.io..",
                        "java.util.concurrent..",
                        "org.jspecify.annotations..",
                        "com.google.errorprone.annotations.."))
                .check(all);
        noClasses()
                .that()
                .resideInAPackage("io.meridian.engine..")
                .should()
                .dependOnClassesThat(named(
                        "a clock, randomness, a thread or a file",
                        "java.util.Random",
                        "java.util.SplittableRandom",
                        "java.util.concurrent.ThreadLocalRandom",
                        "java.util.concurrent.ExecutorService",
                        "java.util.UUID",
                        "java.time.Clock",
                        "java.time.Instant",
                        "java.time.ZonedDateTime",
                        "java.util.Date",
                        "java.util.Calendar",
                        "java.io.File",
                        "java.lang.Thread"))
                .check(all);
        classes()
                .that()
                .resideInAPackage("io.meridian.engine..")
                .should(not(callMethodWhere(calls(
                        "the clock, randomness, object identity or the environment",
                        Set.of(
                                "java.lang.System.currentTimeMillis",
                                "java.time.LocalDate.now",
                                "java.time.LocalDateTime.now",
                                "java.lang.System.nanoTime",
                                "java.lang.System.identityHashCode",
                                "java.lang.System.getenv",
                                "java.lang.System.getProperty",
                                "java.lang.Math.random",
                                "java.util.Collections.shuffle")))))
                .check(all);
    }

    /** A simulation can control a node's time only if all of the node takes it from its {@code NodeClock}. */
    @Test
    void nodesUseTheInjectedClock() {
        onlyAccessedBy(
                all,
                "java.lang.System.(nanoTime|currentTimeMillis)|java.time.\\w+.(now|system\\w*|tick\\w*)"
                        + "|java.lang.Thread.sleep|java.util.concurrent.TimeUnit.sleep"
                        + "|java.util.concurrent.locks.LockSupport.park(Nanos|Until)"
                        + "|com.alipay.sofa.jraft.util.Utils.(monotonic|now)\\w+",
                // The real clock.
                "time.NodeClock",
                // JRaft's timers and timestamps, and the delays on Netty's timer: their clocks cannot be replaced.
                "store.timer",
                "store.raft.NonBlockingNode",
                "store.peer.LinkDelayHandler",
                // Waits for another thread or for the garbage collector, which make progress in real time.
                "store.lock",
                "store.memory.MemoryPauses",
                // The heap and the log belong to the process, which may have several nodes.
                "store.memory.HeapSpace",
                "server.jvm",
                "server.log",
                "router.listener.ProxyHeader",
                // Outside parties compare certificates and spans with real time.
                "server.tls",
                "server.trace",
                // Clients of the nodes.
                "server.cli",
                "server.demo",
                "server.DemoCommand");
    }

    /** Otherwise a component could bypass the rule above with a clock of its own. */
    @Test
    void onlyEntryPointsCreateAClock() {
        onlyAccessedBy(
                all,
                "io.meridian.time.NodeClock.(ofSystem|<init>)",
                "time.NodeClock",
                "server.node.Node",
                "server.edge.EdgeServer",
                "server.cli",
                "server.demo");
        noFields().that().areStatic().should().haveRawType(NodeClock.class).check(all);
    }

    @Test
    void storeAndRouterUseTheInjectedRandomness() {
        onlyAccessedBy(
                storeAndRouter(),
                "java.util.concurrent.ThreadLocalRandom.current|java.(util|security).\\w*Random.(<init>|getInstance\\w*)"
                        + "|java.lang.Math.random|java.util.UUID.randomUUID"
                        + "|java.util.random.RandomGenerator.(of|getDefault)",
                // The real generators.
                "store.common.StoreEnvironment",
                "router.common.SystemEnvironment",
                // The jitter of reconnects.
                "store.transport",
                // Ids, salts and file names that must never repeat, even with the same seed.
                "store.backup",
                "store.files",
                "store.log",
                "store.peer");
    }

    /** Otherwise a class could bypass the rule above by using the real environment directly. */
    @Test
    void theRealEnvironmentIsOnlyADefault() {
        onlyAccessedBy(
                storeAndRouter(),
                "io.meridian.[\\w.]+.(Environment.of|StoreEnvironment.(SYSTEM_RANDOM|ofSystem))",
                // The definition.
                "store.common.StoreEnvironment");
    }

    private static JavaClasses storeAndRouter() {
        return all.that(resideInAnyPackage("io.meridian.store..", "io.meridian.router.."));
    }

    /**
     * Checks which of some classes calls, references or reads certain members.
     *
     * @param members a regular expression for the qualified names of the members
     * @param allowed packages or top-level classes below {@code io.meridian}; each must still need its exemption
     */
    private static void onlyAccessedBy(JavaClasses origins, String members, String... allowed) {
        Pattern pattern = Pattern.compile(members);
        Set<String> exempt = Set.of(allowed);
        Set<String> used = new TreeSet<>();
        List<String> violations = new ArrayList<>();
        for (JavaClass origin : origins) {
            String type = origin.getName().replaceAll("^io\\.meridian\\.|\\$.*", "");
            String user = exempt.contains(type) ? type : type.substring(0, type.lastIndexOf('.'));
            for (JavaAccess<?> access : origin.getAccessesFromSelf()) {
                if (pattern.matcher(access.getTargetOwner().getName() + "." + access.getName())
                        .matches()) {
                    used.add(user);
                    if (!exempt.contains(user)) {
                        violations.add(access.getDescription());
                    }
                }
            }
        }
        assertThat(violations)
                .as("take time from the node's NodeClock, and randomness from StoreContext or Environment")
                .isEmpty();
        assertThat(used).as("remove the exemptions that are no longer needed").containsAll(exempt);
    }

    /** The iteration order of Set.of differs between JVM runs, and that of a hash table depends on its history. */
    @Test
    void engineStateDoesNotDependOnHashIteration() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.meridian.engine.value..",
                        "io.meridian.engine.family..",
                        "io.meridian.engine.eviction..",
                        "io.meridian.engine.memory..",
                        "io.meridian.engine.notify..",
                        "io.meridian.engine.database..",
                        "io.meridian.engine.placement..",
                        "io.meridian.engine.script..",
                        "io.meridian.engine.part..",
                        "io.meridian.engine.packed..",
                        "io.meridian.engine.cold..",
                        "io.meridian.engine.query..",
                        "io.meridian.engine.keyspace..",
                        "io.meridian.engine.option..",
                        "io.meridian.engine.collection..",
                        "io.meridian.engine.entry..")
                .should()
                .dependOnClassesThat(named(
                        "a hash-ordered collection",
                        "java.util.HashMap",
                        "java.util.HashSet",
                        "java.util.IdentityHashMap",
                        "java.util.concurrent.ConcurrentHashMap"))
                .check(all);
        classes()
                .that()
                .resideInAnyPackage(
                        "io.meridian.engine.value..",
                        "io.meridian.engine.family..",
                        "io.meridian.engine.eviction..",
                        "io.meridian.engine.memory..",
                        "io.meridian.engine.notify..",
                        "io.meridian.engine.database..",
                        "io.meridian.engine.placement..",
                        "io.meridian.engine.script..",
                        "io.meridian.engine.part..",
                        "io.meridian.engine.packed..",
                        "io.meridian.engine.cold..",
                        "io.meridian.engine.query..",
                        "io.meridian.engine.keyspace..",
                        "io.meridian.engine.option..",
                        "io.meridian.engine.collection..",
                        "io.meridian.engine.entry..")
                .should(not(callMethodWhere(calls(
                        "factories of hash-ordered collections",
                        Set.of(
                                "java.util.Set.of",
                                "java.util.Map.of",
                                "java.util.Set.copyOf",
                                "java.util.Map.copyOf")))))
                .check(all);
    }

    /** One such call took 5% of the time of each REST request that specifies a consistency level. */
    @Test
    void requestPathCompilesNoRegexPerRequest() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.meridian.engine..", "io.meridian.router..", "io.meridian.resp..", "io.meridian.rest..")
                .should()
                .callMethodWhere(calls(
                        "a method that compiles a pattern each time",
                        Set.of(
                                "java.lang.String.matches",
                                "java.lang.String.replaceAll",
                                "java.lang.String.replaceFirst",
                                "java.util.regex.Pattern.matches")))
                .check(all);
    }

    @Test
    void oneModuleTouchesEachLibrary() {
        onlyIn("com.alipay.sofa..", "io.meridian.store..");
        onlyIn("org.rocksdb..", "io.meridian.store..");
        onlyIn("org.apache.lucene..", "io.meridian.index..");
        onlyIn(
                "io.netty.handler.codec.http..",
                "io.meridian.console..",
                "io.meridian.http..",
                "io.meridian.rest..",
                "io.meridian.graphql..",
                "io.meridian.edge..",
                "io.meridian.queue..",
                "io.meridian.kafka..",
                "io.meridian.management..",
                "io.meridian.server..");
        onlyIn(
                "com.fasterxml.jackson..",
                "io.meridian.http..",
                "io.meridian.rest..",
                "io.meridian.graphql..",
                "io.meridian.edge..",
                "io.meridian.control.operation",
                "io.meridian.queue..",
                "io.meridian.kafka..",
                "io.meridian.management..",
                "io.meridian.server..");
        onlyIn(
                "io.grpc..",
                "io.meridian.proto..",
                "io.meridian.rpc..",
                "io.meridian.store..",
                "io.meridian.router..",
                "io.meridian.control..",
                "io.meridian.kafka.leader",
                "io.meridian.server..");
        onlyIn("org.apache.kafka..", "io.meridian.kafka..");
        onlyIn("graphql..", "io.meridian.graphql..");
        onlyIn("com.github.benmanes..", "io.meridian.edge..");
        onlyIn("software.amazon..", "io.meridian.control.backup");
        onlyIn("com.google.crypto..", "io.meridian.control.backup");
        onlyIn("com.nimbusds..", "io.meridian.management.signin");
        onlyIn("io.micrometer..", "io.meridian.server..");
        onlyIn("io.opentelemetry..", "io.meridian.server.trace");
        onlyIn("picocli..", "io.meridian.server", "io.meridian.server.cli");
    }

    private static void onlyIn(String library, String... owners) {
        noClasses()
                .that()
                .resideOutsideOfPackages(owners)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library)
                .check(all);
    }

    @Test
    void typeNamesAreNotVague() {
        List<String> vague = List.of("Manager", "Helper", "Util", "Utils", "Impl", "Processor", "Data", "Info", "Base");
        noClasses()
                .that()
                .resideOutsideOfPackage("io.meridian.proto..")
                .should()
                .haveSimpleNameStartingWith("Abstract")
                .check(all);
        for (String word : vague) {
            noClasses()
                    .that()
                    .resideOutsideOfPackage("io.meridian.proto..")
                    .should()
                    .haveSimpleNameEndingWith(word)
                    .check(all);
        }
    }

    private static DescribedPredicate<JavaClass> named(String what, String... names) {
        Set<String> wanted = Set.of(names);
        return describe(what, seen -> wanted.contains(seen.getName()));
    }

    private static DescribedPredicate<JavaMethodCall> calls(String what, Set<String> methods) {
        return describe(
                what,
                call -> methods.contains(
                        call.getTargetOwner().getName() + "." + call.getTarget().getName()));
    }
}
