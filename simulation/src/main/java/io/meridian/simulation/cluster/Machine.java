// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.cluster;

import io.meridian.server.config.NodeConfig;
import io.meridian.server.node.Node;
import io.meridian.server.node.StartException;
import io.meridian.simulation.disk.Disk;
import io.meridian.simulation.network.Host;
import io.meridian.simulation.runtime.Scheduler;
import io.meridian.simulation.runtime.SimulatedProcess;
import io.meridian.store.log.DamagedFileException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A host with a disk. Like a service manager, it keeps its node running unless something holds it down. */
public final class Machine {
    public static final int RESP_PORT = 6379;
    public static final int REST_PORT = 8080;
    public static final int CONSOLE_PORT = 8000;
    public static final int ADMIN_PORT = 9400;
    public static final int PEER_PORT = 7400;

    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(30);
    private static final long RESTART_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Scheduler scheduler;
    private final Timeline timeline;
    private final Host host;
    private final Disk disk;
    private final Function<Machine, NodeConfig> configuration;

    private @Nullable SimulatedProcess process;
    private @Nullable Node node;
    private Volume volume = Volume.MOUNTED;
    private boolean hasLostDisk;
    private boolean hasBeenRival;
    private BooleanSupplier mayRefuseDamage = () -> false;
    private boolean isEnabled;
    private int holds;
    private long killedNanos;
    private int failuresAtStart;
    private Duration clockAhead = Duration.ZERO;

    private enum Volume {
        MOUNTED,
        MISSING,
        /** It is missing on all machines of the region, so they may bootstrap again. */
        MISSING_IN_REGION,
        /** They have done so. */
        OF_RIVAL
    }

    Machine(Scheduler scheduler, Timeline timeline, Host host, Disk disk, Function<Machine, NodeConfig> configuration) {
        this.scheduler = scheduler;
        this.timeline = timeline;
        this.host = host;
        this.disk = disk;
        this.configuration = configuration;
    }

    public String name() {
        return host.name();
    }

    public String region() {
        return host.region();
    }

    public Host host() {
        return host;
    }

    public Disk disk() {
        return disk;
    }

    public InetSocketAddress address(int port) {
        return new InetSocketAddress(host.address(), port);
    }

    public String peerAddress() {
        return host.address().getHostAddress() + ":" + PEER_PORT;
    }

    /** Empty while it is down or starting. */
    public Optional<Node> node() {
        return Optional.ofNullable(node);
    }

    public Optional<SimulatedProcess> process() {
        return Optional.ofNullable(process);
    }

    /** Whether it serves the cluster, and not a second incarnation. */
    public boolean isServing() {
        return node != null && node.isServing() && !mayBootstrapAgain();
    }

    public boolean lacksVolume() {
        return volume != Volume.MOUNTED;
    }

    public boolean mayBootstrapAgain() {
        return volume == Volume.MISSING_IN_REGION || isRival();
    }

    /** Whether it belongs to a second incarnation. */
    public boolean isRival() {
        return volume == Volume.OF_RIVAL;
    }

    public void markRival() {
        volume = Volume.OF_RIVAL;
        hasBeenRival = true;
    }

    public boolean hasBeenRival() {
        return hasBeenRival;
    }

    /** Whether the operator wants its node to run. */
    public boolean isEnabled() {
        return isEnabled;
    }

    /** For how long no process has run here; 0 if one does. */
    public long downNanos() {
        return process == null ? scheduler.nowNanos() - killedNanos : 0;
    }

    public boolean isHeld() {
        return holds > 0;
    }

    /** Whether a sync or a write has failed since its node started, which may have stopped parts of that. */
    public boolean hasDiskErrors() {
        return disk.failures() > failuresAtStart;
    }

    public void loseDisk() {
        disk.wipe();
        hasLostDisk = true;
    }

    /** Has the operator replace the disk if the node refuses to start with a damaged file, and is right to. */
    public void loseDiskIfRefused(BooleanSupplier isRight) {
        mayRefuseDamage = isRight;
    }

    public boolean hasLostDisk() {
        return hasLostDisk;
    }

    public void enable() {
        isEnabled = true;
        startIfDue();
    }

    public void disable() {
        isEnabled = false;
        kill();
    }

    /** Kills whatever runs here. Nothing starts until each call has been followed by {@link #release}. */
    public void hold() {
        holds++;
        kill();
    }

    /** The same, after an orderly shutdown. */
    public void shutDownAndHold() {
        SimulatedProcess stopping = process;
        Node running = node;
        holds++;
        if (stopping != null && running != null) {
            AtomicBoolean isClosed = new AtomicBoolean();
            scheduler.spawn(stopping, "stop", () -> {
                running.close();
                isClosed.set(true);
            });
            var _ = scheduler.await(() -> isClosed.get() || stopping.isKilled(), SHUTDOWN_TIMEOUT);
        }
        kill();
    }

    public void release() {
        holds--;
        startIfDue();
    }

    /** Kills the node, and starts it with an empty data directory. */
    public void startWithoutVolume(boolean isWholeRegion) {
        hold();
        disk.unmount();
        volume = isWholeRegion ? Volume.MISSING_IN_REGION : Volume.MISSING;
        release();
    }

    public void startWithVolume() {
        hold();
        disk.mount();
        volume = Volume.MOUNTED;
        release();
    }

    public void setClockAhead(Duration offset) {
        clockAhead = offset;
        process().ifPresent(running -> running.setClockAhead(offset));
    }

    private void kill() {
        killedNanos = process == null ? killedNanos : scheduler.nowNanos();
        process().ifPresent(scheduler::kill);
        process = null;
        node = null;
    }

    private SimulatedProcess newProcess() {
        SimulatedProcess created = scheduler.newProcess(name());
        created.setClockAhead(clockAhead);
        failuresAtStart = disk.failures();
        process = created;
        return created;
    }

    private void startIfDue() {
        if (isEnabled && holds == 0 && process == null) {
            scheduler.spawn(newProcess(), "main", this::runNode);
        }
    }

    private void runNode() {
        timeline.add("starting");
        try {
            Node started = Node.start(configuration.apply(this));
            // The simulator rewrites the configuration files without a restart.
            started.skipBootstrapCheck();
            node = started;
        } catch (StartException | RuntimeException failed) {
            boolean needsDisk = Stream.<Throwable>iterate(failed, Objects::nonNull, Throwable::getCause)
                            .anyMatch(DamagedFileException.class::isInstance)
                    && mayRefuseDamage.getAsBoolean();
            if (!hasDiskErrors() && !needsDisk) {
                throw Invariant.NO_CRASH.violated(
                        name() + " does not start: " + ViolationException.stackTraceOf(failed));
            }
            timeline.add("exits: " + failed.getMessage());
            SimulatedProcess exited = scheduler.currentProcess();
            var _ = scheduler.after(RESTART_PAUSE_NANOS, () -> {
                if (!exited.isKilled()) {
                    kill();
                    if (needsDisk) {
                        loseDisk();
                    }
                    startIfDue();
                }
            });
        }
    }

    /** Runs a command while the node is disabled. The result is empty if a fault has killed the command. */
    public <T> Optional<T> run(Function<NodeConfig, T> command) {
        while (isHeld()) {
            scheduler.sleep(100);
        }
        SimulatedProcess running = newProcess();
        AtomicReference<Optional<T>> result = new AtomicReference<>(Optional.empty());
        scheduler.spawn(running, "main", () -> result.set(Optional.of(command.apply(configuration.apply(this)))));
        if (!scheduler.await(() -> result.get().isPresent() || running.isKilled(), Duration.ofMinutes(10))) {
            throw Invariant.LIVENESS.violated("a command on " + name() + " does not end");
        }
        kill();
        return result.get();
    }

    @Override
    public String toString() {
        return name();
    }
}
