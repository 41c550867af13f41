// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.plan;

import io.meridian.bench.compare.workload.Clients;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.Peer;
import io.meridian.bench.compare.workload.Request;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A performance claim: a figure, its reference, a required bound and a goal.
 *
 * @param subject the figure
 * @param reference the figure to compare with, if any
 * @param isRatio whether the bounds apply to the subject divided by the reference, or else to the subject itself
 * @param isLowerBound whether higher is better, so that the bounds are lower bounds
 * @param required the required bound
 * @param goal the desired bound
 */
public record Claim(
        FigureKey subject,
        Optional<FigureKey> reference,
        boolean isRatio,
        boolean isLowerBound,
        double required,
        double goal) {
    static Claim atLeast(FigureKey subject, FigureKey reference, double required, double goal) {
        return new Claim(subject, Optional.of(reference), true, true, required, goal);
    }

    static Claim atMost(FigureKey subject, FigureKey reference, double required, double goal) {
        return new Claim(subject, Optional.of(reference), true, false, required, goal);
    }

    static Claim within(FigureKey subject, double required, double goal) {
        return new Claim(subject, Optional.empty(), false, false, required, goal);
    }

    /**
     * Claims against Redis and Valkey: with {@code appendfsync always} for a write, with {@code everysec} for any other
     * load.
     */
    static List<Claim> againstRedis(Load load, double required, double goal) {
        boolean isWrite = load.request().filter(Request::isWrite).isPresent();
        return Stream.of(
                        isWrite ? Peer.REDIS_ALWAYS : Peer.REDIS_EVERYSEC,
                        isWrite ? Peer.VALKEY_ALWAYS : Peer.VALKEY_EVERYSEC)
                .map(peer -> new Claim(
                        load.of(Peer.MERIDIAN),
                        Optional.of(load.of(peer)),
                        true,
                        load.unit().isHigherBetter(),
                        required,
                        goal))
                .toList();
    }

    /** Upper bounds in the load's own unit, with the figures of Redis and Valkey shown for comparison. */
    static List<Claim> withinBesideRedis(Load load, double required, double goal) {
        return againstRedis(load, required, goal).stream()
                .map(claim -> new Claim(claim.subject, claim.reference, false, false, required, goal))
                .toList();
    }

    /** A claim against Valkey with two replicas. */
    static Claim againstReplicas(Load load, double required, double goal) {
        return atLeast(load.of(Peer.MERIDIAN), load.of(Peer.VALKEY_REPLICATED), required, goal);
    }

    /** Claims for a replayed read, wherever its clients are, against a replayed load on one Valkey. */
    static List<Claim> readAtEachNode(Load load, Load ofValkey, double required, double goal) {
        return Stream.of(Clients.values())
                .map(clients -> atLeast(
                        load.of(Peer.MERIDIAN).with(clients), ofValkey.of(Peer.VALKEY_EVERYSEC), required, goal))
                .toList();
    }

    /** Claims for a replayed load with clients on all nodes, and with clients at the followers. */
    static List<Claim> forwarded(Load load, FigureKey reference, double required, double goal) {
        return Stream.of(Clients.ALL_NODES, Clients.FOLLOWERS)
                .map(clients -> atLeast(load.of(Peer.MERIDIAN).with(clients), reference, required, goal))
                .toList();
    }

    /** The same against Valkey with {@code WAITAOF}, which like Meridian syncs each write twice before it answers. */
    static List<Claim> againstWaitAof(Load load, Load ofValkey) {
        return forwarded(load, ofValkey.of(Peer.VALKEY_WAITAOF), 0.5, 1.0);
    }

    /** The figures that this claim needs. */
    public Stream<FigureKey> keys() {
        return Stream.concat(Stream.of(subject), reference.stream());
    }

    /** Which of the bounds were met. */
    public enum Verdict {
        GOAL("goal"),
        HELD("held"),
        MISSED("**missed**");

        private final String text;

        Verdict(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    /** Checks a ratio against the bounds, or an absolute figure if they are not ratios. */
    public Verdict verdict(double measured) {
        if (meets(measured, goal)) {
            return Verdict.GOAL;
        }
        return meets(measured, required) ? Verdict.HELD : Verdict.MISSED;
    }

    private boolean meets(double measured, double bound) {
        return isLowerBound ? measured >= bound : measured <= bound;
    }

    /** Formats a bound for the table, as a ratio or in the subject's unit. */
    public String bound(double value) {
        String sign = isLowerBound ? "≥ " : "≤ ";
        return sign
                + (isRatio
                        ? String.format(Locale.ROOT, "%.2f ×", value)
                        : subject.load().unit().text(value));
    }
}
