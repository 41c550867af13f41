// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.tracking;

import io.meridian.engine.Args;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.engine.notify.Effects.Name;
import io.meridian.engine.notify.Effects.Writer;
import io.meridian.engine.report.ReportRequest;
import io.meridian.engine.report.ScriptReport;
import io.meridian.router.common.ClientContext;
import io.meridian.router.common.Loop;
import io.meridian.router.route.Routing;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the keys that one client's scripts read. Confined to the event loop.
 *
 * <p>These keys are known only after they were read, which is too late to register them. Instead, all changes of the
 * database are recorded while a script is in flight, and a key that changed meanwhile is invalidated immediately.
 */
public final class ScriptReads {
    private final Loop loop;
    private final IntSupplier unanswered;
    private final Routing routing;
    private final ChangeInterests interests;
    private final TrackingContext.Coverage coverage;
    private final TrackingTable trackingTable;
    private final TrackedKeys tracking;
    // Null while nothing is recorded.
    private @Nullable RecentChanges changes;
    private long lastPosition;

    ScriptReads(
            ClientContext client,
            Routing routing,
            TrackingContext node,
            TrackingTable trackingTable,
            TrackedKeys tracking) {
        this.loop = client.loop();
        this.unanswered = client.unanswered();
        this.routing = routing;
        this.interests = node.interests();
        this.coverage = node.coverage();
        this.trackingTable = trackingTable;
        this.tracking = tracking;
    }

    /** Starts recording changes for a script that is about to be sent. Returns the position for {@link #track}. */
    public long open() {
        if (changes == null && interests.budget().tryAcquire(tracking.database(), RecentChanges.BYTES)) {
            changes = new RecentChanges(lastPosition + 1);
            interests.add(tracking.database());
            trackingTable.record(this, true);
        }
        // Position 0 precedes the recording, so every key then counts as changed.
        return changes == null || !coverage.covers(routing.current(), tracking.database()) ? 0 : changes.position();
    }

    /** Whether the command is a script whose reply will carry a report. */
    public static boolean isReported(Spec command, Args args) {
        return command.has(Flag.RUNS_COMMANDS) && ReportRequest.isIn(args.attached());
    }

    void close() {
        if (changes != null) {
            lastPosition = changes.position();
            changes = null;
            trackingTable.record(this, false);
            interests.remove(tracking.database());
            interests.budget().release(tracking.database(), RecentChanges.BYTES);
        }
    }

    /** Stops recording if no script can be in flight. */
    void closeIfIdle() {
        if (unanswered.getAsInt() == 0) {
            close();
        }
    }

    void changed(Name key, Writer by) {
        if (changes != null && key.database() == tracking.database() && !tracking.isOwn(by)) {
            changes.changed(key);
        }
    }

    void allChanged() {
        if (changes != null) {
            changes.allChanged();
        }
    }

    /**
     * Tracks the keys that a script read.
     *
     * @param report empty if the reply had none, as after a leader change
     * @param position the result of {@link #open}
     */
    public void track(Optional<ScriptReport> report, long position) {
        if (!tracking.tracksReads()) {
            return;
        }
        // Invalidations are sent in later tasks, so that they follow the script's reply.
        if (report.isEmpty() || !report.get().hasAllKeys()) {
            loop.run(tracking::allChanged);
            return;
        }
        for (ScriptReport.Key read : report.get().keys()) {
            Name key = new Name(tracking.database(), read.number(), read.key());
            tracking.register(key);
            if (changes == null || changes.mayHaveChanged(key, position)) {
                loop.run(() -> tracking.changed(key, Writer.NONE));
            }
        }
    }
}
