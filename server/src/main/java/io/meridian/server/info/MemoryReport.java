// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.info;

import com.sun.management.OperatingSystemMXBean;
import io.meridian.engine.Reply;
import io.meridian.engine.command.DatabaseCounts;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.router.ClientStats;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.memory.FairShares;
import io.meridian.store.memory.MemoryRules;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** INFO's Memory section and the MEMORY command, with the field names that Redis clients and exporters expect. */
record MemoryReport(Store store, Supplier<ClientStats> clients) {
    private static final String UNITS = "BKMGTP";
    private static final int WARNING_PERCENT = 90;

    /** @param own the sizes of the calling client's database; null if they are unknown */
    List<String> lines(int database, @Nullable DatabaseReport own) {
        MemoryRules rules = store.memoryRules();
        long used = store.memoryBytes();
        long peak = store.memoryBytesPeak();
        List<String> lines = new ArrayList<>();
        addLines(lines, "used_memory", used);
        long resident = residentBytes();
        addLines(lines, "used_memory_rss", resident);
        addLines(lines, "used_memory_peak", peak);
        lines.add("used_memory_peak_perc:" + percent(used, peak));
        // No overhead: used_memory excludes connections and the program itself.
        lines.add("used_memory_overhead:0");
        lines.add("used_memory_startup:0");
        lines.add("used_memory_dataset:" + used);
        lines.add("used_memory_dataset_perc:" + percent(used, used));
        lines.add(own == null ? DatabaseReport.UNAVAILABLE : "used_memory_database:" + own.memoryBytes());
        lines.add("cold_values_bytes:" + store.sleep().cold().coldBytes());
        lines.add("cold_values_cache_bytes:" + store.sleep().cold().cacheBytes());
        lines.add("cold_values_written_bytes:" + store.sleep().cold().writtenBytes());
        MemoryUsage heap = heap();
        lines.add("allocator_allocated:" + heap.getUsed());
        lines.add("allocator_active:" + heap.getCommitted());
        addLines(lines, "total_system_memory", systemBytes());
        if (own != null) {
            addScripts(lines, own.scripts());
        }
        addLines(lines, "maxmemory", rules.bytesMax());
        lines.add("maxmemory_database:" + rules.bytesMaxOf(database));
        lines.add(shareLine(store.fairShares(), database));
        lines.add("maxmemory_policy:" + rules.policyOf(database).configName());
        lines.add("mem_clients_normal:" + clients.get().memoryBytes());
        lines.add("mem_allocator:jvm");
        // The heap plays the role of the allocator. As in Redis, these ratios are relative to the allocated bytes.
        addExcess(lines, "allocator_frag", heap.getCommitted(), heap.getUsed());
        if (resident >= 0) {
            addExcess(lines, "mem_fragmentation", resident, heap.getUsed());
        }
        // There are no Redis-style replicas, and no lazy-free queue: the garbage collector frees deleted values.
        Stream.of(
                        "mem_replication_backlog",
                        "mem_total_replication_buffers",
                        "mem_clients_slaves",
                        "active_defrag_running",
                        "lazyfree_pending_objects",
                        "lazyfreed_objects")
                .forEach(name -> lines.add(name + ":0"));
        lines.add("mem_aof_buffer:"
                + store.replicas().stream().mapToLong(Replica::waitingBytes).sum());
        return lines;
    }

    static String shareLine(FairShares fairShares, int database) {
        return "maxmemory_share:" + fairShares.shareOf(database).orElse(0L);
    }

    static void addScripts(List<String> lines, DatabaseCounts.Scripts scripts) {
        // An interpreter exists only while its script runs.
        addLines(lines, "used_memory_lua", 0);
        lines.add("used_memory_vm_eval:0");
        lines.add("used_memory_vm_functions:0");
        addLines(lines, "used_memory_vm_total", 0);
        lines.add("used_memory_scripts_eval:" + scripts.cachedBytes());
        lines.add("number_of_cached_scripts:" + scripts.cached());
        lines.add("number_of_functions:" + scripts.functions());
        lines.add("number_of_libraries:" + scripts.libraries());
        lines.add("used_memory_functions:" + scripts.libraryBytes());
        addLines(lines, "used_memory_scripts", scripts.cachedBytes() + scripts.libraryBytes());
    }

    private static void addExcess(List<String> lines, String name, long taken, long used) {
        lines.add(String.format(Locale.ROOT, "%s_ratio:%.2f", name, (double) taken / Math.max(1, used)));
        lines.add(name + "_bytes:" + (taken - used));
    }

    /** The reply to MEMORY STATS, with Redis' field names. */
    Reply stats(DatabaseReport database) {
        List<Reply> pairs = statsOf(
                database,
                store.memoryBytes(),
                store.memoryBytesPeak(),
                clients.get().memoryBytes());
        MemoryUsage heap = heap();
        add(pairs, "allocator.allocated", heap.getUsed());
        add(pairs, "allocator.active", heap.getCommitted());
        add(pairs, "allocator.resident", Math.max(0, residentBytes()));
        return new Reply.Pairs(pairs);
    }

    /** The names and values of MEMORY STATS, without those of the allocator. */
    static List<Reply> statsOf(DatabaseReport database, long used, long peak, long clientBytes) {
        long keys = database.size();
        List<Reply> pairs = new ArrayList<>();
        add(pairs, "peak.allocated", peak);
        add(pairs, "total.allocated", used);
        add(pairs, "startup.allocated", 0);
        add(pairs, "clients.normal", clientBytes);
        add(pairs, "overhead.total", 0);
        add(pairs, "keys.count", keys);
        add(pairs, "keys.bytes-per-key", keys == 0 ? 0 : database.memoryBytes() / keys);
        add(pairs, "dataset.bytes", used);
        addReal(pairs, "dataset.percentage", 100.0);
        addReal(pairs, "peak.percentage", peak == 0 ? 100 : 100.0 * used / peak);
        return pairs;
    }

    private static void add(List<Reply> pairs, String name, long value) {
        pairs.add(Reply.Bulk.of(name));
        pairs.add(Reply.Int.of(value));
    }

    private static void addReal(List<Reply> pairs, String name, double value) {
        pairs.add(Reply.Bulk.of(name));
        pairs.add(new Reply.Real(value));
    }

    /** The reply to MEMORY DOCTOR: how full a database is, and what to do if it is nearly full. */
    String advice(DatabaseReport database) {
        return shareAdvice(store.fairShares(), database)
                .orElseGet(
                        () -> advice(store.memoryRules(), database.id(), store.memoryBytes(), database.memoryBytes()));
    }

    /** Empty unless the database has reached its share of a nearly full node. */
    static Optional<String> shareAdvice(FairShares fairShares, DatabaseReport database) {
        return fairShares
                .shareOf(database.id())
                .map(share -> "This database uses " + readable(database.memoryBytes())
                        + ". Its node is nearly full, and leaves it " + readable(share)
                        + ", whatever its own limit. Beyond that it evicts keys or, without eviction, refuses writes."
                        + " Remove data, or ask the operator for more memory.");
    }

    static String advice(MemoryRules rules, int database, long usedByAll, long usedByIt) {
        long maxOfAll = rules.bytesMax();
        long maxOfIt = rules.bytesMaxOf(database);
        // Reports on the limit that will be reached first.
        boolean isItsOwn = maxOfIt != maxOfAll && (double) usedByIt / maxOfIt > (double) usedByAll / maxOfAll;
        long used = isItsOwn ? usedByIt : usedByAll;
        long max = isItsOwn ? maxOfIt : maxOfAll;
        String taken = (isItsOwn ? "The keys and values of this database use " : "Keys and values use ")
                + readable(used) + " of the " + readable(max) + " allowed. ";
        if (used <= max / 100 * WARNING_PERCENT) {
            return taken + "No action is needed.";
        }
        EvictionPolicy policy = rules.policyOf(database);
        if (!policy.evicts()) {
            return taken + "Commands that need more than what is left are refused: remove keys, let them expire, or "
                    + "raise maxmemory.";
        }
        String eviction = " are evicted for new ones, by " + policy.configName() + ". ";
        return policy.isVolatile()
                ? taken + "Keys with an expiry" + eviction
                        + "Once there are none, commands that need memory are refused: then remove "
                        + "keys, or raise maxmemory."
                : taken + "Keys" + eviction + "No action is needed, unless too many are evicted: then raise maxmemory.";
    }

    /** The reply to MEMORY MALLOC-STATS: one line per JVM memory pool. */
    static String allocatorStats() {
        StringBuilder lines = new StringBuilder();
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            MemoryUsage usage = pool.getUsage();
            lines.append(pool.getName())
                    .append(": ")
                    .append(readable(usage.getUsed()))
                    .append(" used, ")
                    .append(readable(usage.getCommitted()))
                    .append(" committed\n");
        }
        return lines.toString();
    }

    private static MemoryUsage heap() {
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    }

    static void addLines(List<String> lines, String name, long bytes) {
        if (bytes >= 0) {
            lines.add(name + ":" + bytes);
            lines.add(name + "_human:" + readable(bytes));
        }
    }

    private static String percent(long part, long whole) {
        return String.format(Locale.ROOT, "%.2f%%", whole == 0 ? 100 : 100.0 * part / whole);
    }

    /** Formats a size as Redis does: 512B, 1.50K, 2.00G. */
    static String readable(long bytes) {
        int unit = 0;
        double amount = bytes;
        while (amount >= 1024 && unit < UNITS.length() - 1) {
            amount /= 1024;
            unit++;
        }
        return unit == 0 ? bytes + "B" : String.format(Locale.ROOT, "%.2f%c", amount, UNITS.charAt(unit));
    }

    private static long systemBytes() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    }

    /** The resident set size; -1 without Linux's /proc. */
    private static long residentBytes() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
            return lines.filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024)
                    .findFirst()
                    .orElse(-1);
        } catch (IOException | RuntimeException _) {
            return -1;
        }
    }
}
