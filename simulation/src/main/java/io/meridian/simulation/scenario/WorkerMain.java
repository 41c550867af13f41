// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.scenario;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.simulation.patch.Reach;
import io.meridian.simulation.patch.RewritingLoader;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.runtime.Scheduler;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Runs each plan that it reads from its input, and prints the report. Each is one line of JSON. */
public final class WorkerMain {
    /** A step that takes this much real time is taken to hang. */
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(2);

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Printed in place of a report if this JVM cannot change to a request's classes. It then exits. */
    public static final String NEEDS_NEW_JVM = "needs a new JVM";

    /**
     * A plan to run.
     *
     * @param keepsTimeline whether to report the timeline even if the plan passes
     * @param secondsMax the simulated time after which it counts as passed
     * @param mutated the class files of a mutant, by the classes' names
     */
    public record Request(Plan plan, boolean keepsTimeline, long secondsMax, Map<String, Path> mutated) {}

    private WorkerMain() {}

    public static void main(String[] arguments) throws IOException {
        PrintStream out = System.out;
        System.setOut(System.err);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            Request request = JSON.readValue(line, Request.class);
            if (!((RewritingLoader) WorkerMain.class.getClassLoader()).replace(request.mutated())) {
                out.println(NEEDS_NEW_JVM);
                out.flush();
                Runtime.getRuntime().halt(0);
            }
            Scheduler scheduler = new Scheduler(request.plan().seed());
            Thread watchdog = Thread.ofPlatform().daemon().start(() -> watch(scheduler));
            PrintWriter trace = trace(scheduler, request.plan());
            Report report = Scenario.run(request, scheduler, Path.of("scenario").toAbsolutePath());
            trace.close();
            watchdog.interrupt();
            Reach.save();
            out.println(JSON.writeValueAsString(report));
            out.flush();
        }
    }

    private static PrintWriter trace(Scheduler scheduler, Plan plan) throws IOException {
        String folder = System.getProperty("simulation.trace");
        if (folder == null) {
            return new PrintWriter(Writer.nullWriter());
        }
        Path file = Files.createTempFile(Files.createDirectories(Path.of(folder)), plan.seed() + "-", ".txt");
        PrintWriter trace = new PrintWriter(Files.newBufferedWriter(file));
        scheduler.traceTo(trace);
        return trace;
    }

    /** Ends the JVM if a thread blocks the carrier, or never yields it. */
    private static void watch(Scheduler scheduler) {
        try {
            for (long seen = -1; seen != scheduler.steps(); Thread.sleep(STEP_TIMEOUT)) {
                seen = scheduler.steps();
            }
            System.err.println("no progress for " + STEP_TIMEOUT.toSeconds() + " s, in " + scheduler.describeCurrent());
            Runtime.getRuntime().halt(1);
        } catch (InterruptedException _) {
            // The scenario has ended.
        }
    }
}
