// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.compare.measure.Recorder;
import io.meridian.bench.compare.measure.Sample;
import io.meridian.bench.compare.plan.Build;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.scale.HugeRun;
import io.meridian.bench.scale.HugeValues;
import io.meridian.bench.system.MeridianRegion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;

/** Measures other clients' reads beside commands on huge values, on one node, as {@code bench huge} does. */
final class HugeStage implements Stage {
    /** The commands in execution order. */
    private static final Map<Load, String> COMMANDS = new EnumMap<>(Map.of(
            Load.HUGE_KEYS, HugeValues.KEYS,
            Load.HUGE_SUNIONSTORE, HugeValues.SUNIONSTORE,
            Load.HUGE_SPOP, HugeValues.SPOP));

    /** The commands first run on values this many times smaller, as a warm-up. */
    private static final int WARM_UP_DIVISOR = 10;

    private final Plan plan;
    private final Build build;

    HugeStage(Plan plan, Build build) {
        this.plan = plan;
        this.build = build;
    }

    @Override
    public String name() {
        return build.folder("meridian-huge");
    }

    @Override
    public Set<FigureKey> offers() {
        return COMMANDS.keySet().stream().map(load -> load.of(build.peer())).collect(Collectors.toSet());
    }

    @Override
    public void run(Recorder recorder, Path folder) throws IOException, InterruptedException {
        Map<Load, String> wanted = new EnumMap<>(COMMANDS);
        wanted.keySet().removeIf(load -> !recorder.wants(load.of(build.peer())));
        List<String> lines = List.copyOf(wanted.values());
        try (MeridianRegion region = MeridianRegion.startSingleNode(build.launcher(), folder, plan.javaOpts());
                RespClient client = RespClient.open(region.leader().target(), HugeRun.TIMEOUT)) {
            Target target = region.leader().target();
            HugeValues.write(client, plan.large().keys() / WARM_UP_DIVISOR, lines);
            for (String line : lines) {
                var _ = HugeRun.measure(target, client, line);
            }

            HugeValues.write(client, plan.large().keys(), lines);
            for (Map.Entry<Load, String> command : wanted.entrySet()) {
                FigureKey key = command.getKey().of(build.peer());
                try {
                    recorder.add(
                            key,
                            sample(recorder.undisturbed(
                                    region.pids(), () -> HugeRun.measure(target, client, command.getValue()))));
                } catch (IOException e) {
                    recorder.fail(key, e);
                }
            }
            if (!plan.javaOpts().isEmpty()) {
                region.stop();
            }
        }
    }

    /** Linearizable reads are only noted: they must wait for any write that is already in the log. */
    private static Sample sample(Recorder.Measured<HugeRun> measured) throws IOException {
        HugeRun run = measured.result();
        if (!run.refusal().isEmpty()) {
            throw new IOException(run.refusal());
        }
        return new Sample(
                Math.max(p99Millis(run, "eventual"), p99Millis(run, "session")),
                OptionalDouble.empty(),
                Optional.of(measured.usage()),
                String.format(
                        Locale.ROOT,
                        "the command took %.0f ms; the longest of %,d reads %.1f ms; p99 of `linearizable` reads: %.1f ms",
                        run.nanos() / 1e6,
                        run.readsAt("eventual").getTotalCount()
                                + run.readsAt("session").getTotalCount(),
                        Math.max(
                                        run.readsAt("eventual").getMaxValue(),
                                        run.readsAt("session").getMaxValue())
                                / 1e6,
                        p99Millis(run, "linearizable")));
    }

    private static double p99Millis(HugeRun run, String level) {
        return run.readsAt(level).getValueAtPercentile(99) / 1e6;
    }
}
