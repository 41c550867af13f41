// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.script;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.Reservation;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The step budget of one log entry or one read, since a long entry stalls its group. From feature level 3 each database
 * has its own.
 *
 * <p>Steps are counted identically on all replicas, regardless of which scripts a replica has already compiled.
 *
 * <p>A database may have a step limit of its own. Then all its commands in the entry, scripts or not, may do as much
 * work as ten scripts at that limit, and the rest are refused. Its scripts are refused sooner after runaway ones.
 */
public final class ScriptBudget {
    /**
     * The step limit of an entry, enough for four runaway scripts. Changing this or the following constants needs a
     * feature level.
     */
    static final long STEPS_MAX = 400_000_000;

    /**
     * Limit (transactions): Script: steps of one run | {SCRIPT_STEPS_MAX}; by default {CREATED_SCRIPT_STEPS} in a
     * created database | The script fails, and is rolled back
     *
     * <p>The highest limit takes from a third of a second to over a second, depending on the script.
     */
    public static final long SCRIPT_STEPS_MAX = 100_000_000;

    /** The feature level from which each database has its own budget. */
    public static final int SEPARATE_LEVEL = FeatureLevels.LEVEL_3;

    /** The lowest step limit that a database can have. */
    public static final long SCRIPT_STEPS_MIN = 10_000;

    /** The default step limit of one script in a database that was created at run time. */
    public static final long CREATED_SCRIPT_STEPS = 10_000_000;

    /**
     * Limit (transactions): Script: free steps for {@code SCAN} | {SCAN_STEPS_PER_KEY} for each key of the numbered
     * database, at most {SCRIPT_STEPS_MAX}. None if {@code script-steps} is below its default | Further calls count as
     * usual
     *
     * <p>Caches flush a group of keys with a script, so this is enough to scan and delete a million. From feature level
     * 5.
     */
    private static final long SCAN_STEPS_PER_KEY = 100;

    public static final int DELETION_FACTOR = 4;

    /**
     * Limit (transactions): Script: free steps for {@code DEL} and {@code UNLINK}, and the Lua code before each call |
     * {DELETION_STEPS_PER_KEY} for each removed key, and in total {DELETION_FACTOR} times the free steps for
     * {@code SCAN} | Further steps count as usual
     */
    public static final long DELETION_STEPS_PER_KEY = 400;

    /** The cost in steps of one work unit, or of one command argument. */
    public static final int ELEMENT_STEPS = 4;

    /**
     * Limit (entries): Work of one database with a step limit, per entry | {SCRIPTS_PER_ENTRY} scripts at that limit,
     * at least {WORK_MIN} steps | Its remaining writes get {@code BUSY}, except fast ones
     */
    private static final int SCRIPTS_PER_ENTRY = 10;

    /**
     * Limit (transactions): Transaction: reads, in a database with a step limit | The work of one script, at least
     * {WORK_MIN} steps | {@code EXECABORT} if it writes; otherwise its remaining reads return an error
     *
     * <p>Limit (entries): Runaway scripts of one database with a step limit, per entry | {WORK_MIN} steps, or one
     * script | Its remaining scripts get {@code BUSY}
     *
     * <p>The least work that a database may do in one entry, so that a low limit refuses no ordinary pipeline.
     */
    private static final long WORK_MIN = 10_000_000;

    /**
     * The steps charged for compiling one token. This deliberately exceeds the real cost, so that no entry compiles
     * more than can stay cached.
     */
    private static final long STEPS_PER_TOKEN = 2_000;

    /** The steps charged for reading one byte of source, including comments. */
    private static final long STEPS_PER_BYTE = 10;

    /** The steps charged per byte of source that fails to compile: the worst case, because failures are not cached. */
    private static final long STEPS_PER_REFUSED_BYTE = 200;

    /** The end of an error about the step limit, from feature level 5. */
    public static final String RAISED_BY = Errors.raisedBy("the database's script-steps");

    /** The error for a script, or a transaction with a script, that is skipped because the budget is spent. */
    public static final Reply.Failure SPENT =
            FailureKind.BUSY.failure("the scripts before this one took too long: this was not run, send it again");

    /** The error for a command that is skipped because the budget {@linkplain #isExhausted is exhausted}. */
    public static final Reply.Failure EXHAUSTED =
            FailureKind.BUSY.failure("slow commands have used up this database's time budget; the command was not run");

    // Allocated lazily, because few views run scripts.
    private @Nullable Set<Bytes> compiled;
    private @Nullable Bytes lastCompiled;
    // Most entries have one database, which uses the first account and so allocates nothing.
    private final Account first = new Account();
    private @Nullable TreeMap<Integer, Account> others;
    private Account account = first;

    private long stepsMax = STEPS_MAX;
    // The steps that the current item's scripts have executed, and its work units.
    private long itemSteps;
    private long itemUnits;
    private Reply.@Nullable Failure limitReached;
    private @Nullable Reservation memory;

    /** What one database has used. */
    private static final class Account {
        static final int UNUSED = -1;

        int database = UNUSED;
        // The step limit of one script; 0 if the database has none of its own.
        long limit;
        boolean isOverdrawn;
        // The steps of scripts, including their compilation.
        long steps;
        // The steps that finished items have executed. Compilation is left out, because it is charged far above its
        // cost.
        long work;
        // The steps of scripts that were stopped at the limit.
        long runawaySteps;

        void open(int id) {
            database = id;
            limit = DatabaseIds.isCreated(id) ? CREATED_SCRIPT_STEPS : 0;
        }

        long itemWorkMax() {
            return limit == 0 ? Long.MAX_VALUE : Math.max(WORK_MIN, limit);
        }

        long workMax() {
            return limit == 0 ? Long.MAX_VALUE : Math.max(WORK_MIN, SCRIPTS_PER_ENTRY * limit);
        }
    }

    /** Creates the budget of one read. */
    public static ScriptBudget of(int database) {
        ScriptBudget budget = new ScriptBudget();
        budget.beginItem(database);
        return budget;
    }

    public void begin() {
        first.database = Account.UNUSED;
        first.limit = 0;
        first.isOverdrawn = false;
        first.steps = 0;
        first.work = 0;
        first.runawaySteps = 0;
        account = first;
        others = null;
        compiled = null;
        lastCompiled = null;
    }

    private Account accountOf(int database) {
        if (first.database == Account.UNUSED) {
            first.open(database);
        }
        if (first.database == database) {
            return first;
        }
        if (others == null) {
            others = new TreeMap<>();
        }
        return others.computeIfAbsent(database, id -> {
            Account opened = new Account();
            opened.open(id);
            return opened;
        });
    }

    /** Sets the step limit of each of a database's scripts; 0 keeps its default. */
    public void limit(int database, long scriptSteps) {
        if (scriptSteps != 0) {
            accountOf(database).limit = Math.clamp(scriptSteps, SCRIPT_STEPS_MIN, SCRIPT_STEPS_MAX);
        }
    }

    /** Has scripts charge their memory to a node's budget. Only for a read, because replicas would differ. */
    public void drawMemoryFrom(Reservation reservation) {
        memory = reservation;
    }

    /** Where scripts charge their memory; null if only their fixed limit applies. */
    public @Nullable Reservation memory() {
        return memory;
    }

    /** Makes a database's budget {@linkplain #isExhausted exhausted} from the start. */
    public void markOverdrawn(int database) {
        accountOf(database).isOverdrawn = true;
    }

    /** Starts the next command or transaction, on its database's budget. */
    public void beginItem(int database) {
        if (database != account.database) {
            account = accountOf(database);
        }
        beginItem();
    }

    /**
     * Starts the next command or transaction, on the same budget as the last one.
     *
     * <p>Unless the budget is already spent, the item gets a full entry's worth of steps. So other clients cannot abort
     * it halfway, and any item that fits on its own succeeds on retry.
     */
    public void beginItem() {
        stepsMax = isSpent() ? 0 : account.steps + STEPS_MAX;
        itemSteps = 0;
        itemUnits = 0;
        limitReached = null;
    }

    /**
     * Records that a limit, which Redis does not have, has stopped a part of the current item.
     *
     * @return the error
     */
    public Reply.Failure reachLimit(Reply.Failure error) {
        if (limitReached == null) {
            limitReached = error;
        }
        return error;
    }

    /** The error of the first limit that the current item has reached; null if it has reached none. */
    public Reply.@Nullable Failure limitReached() {
        return limitReached;
    }

    /** Charges work units of the current item. */
    public void chargeUnits(long units) {
        itemUnits += units;
    }

    /** Ends the current item. A script's steps already include the work units of its commands. */
    public void endItem() {
        account.work += Math.max(itemSteps, itemUnits * ELEMENT_STEPS);
    }

    /** Whether the current item's database has a step limit of its own. */
    public boolean isLimited() {
        return account.limit != 0;
    }

    /** The step limit of one script of the current item. */
    public long scriptStepsMax() {
        return isLimited() ? account.limit : SCRIPT_STEPS_MAX;
    }

    /** The further steps that such a script may use to scan this many keys. */
    public long scanSteps(long keys) {
        return scriptStepsMax() < CREATED_SCRIPT_STEPS ? 0 : Math.min(keys * SCAN_STEPS_PER_KEY, SCRIPT_STEPS_MAX);
    }

    /** Whether the current item's database has done all the work that it may, in scripts or other commands. */
    public boolean isExhausted() {
        return account.isOverdrawn || account.work >= account.workMax();
    }

    /** Whether this many work units exceed what the reads of one transaction may do under the step limit. */
    public boolean exceedsStepLimit(long units) {
        return units > account.itemWorkMax() / ELEMENT_STEPS;
    }

    /**
     * The work units that the writes of one transaction may take. Only a created database has such a limit, so that
     * the programs of configured ones keep working.
     */
    public long transactionUnitsMax() {
        return DatabaseIds.isCreated(account.database) ? account.itemWorkMax() / ELEMENT_STEPS : Long.MAX_VALUE;
    }

    /** Whether the scripts of further commands must be skipped. */
    public boolean isSpent() {
        return account.steps >= STEPS_MAX || account.runawaySteps >= account.itemWorkMax();
    }

    /** Throws if earlier scripts have spent the budget; call before running or loading a script. */
    public void checkNotSpent() {
        boolean followsRunaway =
                DatabaseIds.isCreated(account.database) && account.runawaySteps >= account.itemWorkMax();
        if (account.steps >= stepsMax || itemSteps >= account.workMax() || followsRunaway) {
            throw new CommandException(reachLimit(SPENT));
        }
    }

    /** The steps charged for compiling a source with this many bytes and tokens. */
    public static long compileCost(int textBytes, int tokens) {
        return textBytes * STEPS_PER_BYTE + tokens * STEPS_PER_TOKEN;
    }

    /** Charges for compiling a script, only the first time that it is used in this entry. */
    // Compares references first, because most entries run the same script repeatedly.
    @SuppressWarnings("ReferenceEquality")
    public void chargeCompile(Bytes digest, long cost) {
        if (digest == lastCompiled) {
            return;
        }
        lastCompiled = digest;
        if (compiled == null) {
            compiled = new LinkedHashSet<>();
        }
        if (compiled.add(digest)) {
            charge(cost);
        }
    }

    /** Charges for a source that failed to compile. */
    public void chargeFailedCompile(int textBytes) {
        charge(textBytes * STEPS_PER_REFUSED_BYTE);
    }

    /** Charges the steps that a script executed under this limit. */
    public void chargeRun(long count, long limit) {
        itemSteps += count;
        if (count >= limit) {
            account.runawaySteps += count;
        }
        charge(count);
    }

    /** Charges steps for preparing a script. */
    public void charge(long count) {
        account.steps += count;
    }

    /** The steps charged so far to the current item's database. */
    public long steps() {
        return account.steps;
    }
}
