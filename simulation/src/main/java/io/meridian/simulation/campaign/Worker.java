// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.campaign;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.simulation.disk.Disks;
import io.meridian.simulation.patch.JdkPatch;
import io.meridian.simulation.patch.Reach;
import io.meridian.simulation.patch.RewritingLoader;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.scenario.Report;
import io.meridian.simulation.scenario.WorkerMain;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A JVM with the simulator's hooks, which runs one scenario at a time. It starts when needed. Not thread-safe. */
public final class Worker implements AutoCloseable {
    /** The JVM keeps the threads that were blocked on a monitor when their process was killed, so it is replaced. */
    private static final int SCENARIOS_PER_JVM = 1_000;

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Any other identity hash, processor count or allocator would make runs differ. */
    private static final String FLAGS = """
            -Xshare:off -Xms1g -Xmx3g -Xmn512m -Xss8m -XX:MaxDirectMemorySize=16g -XX:+UseSerialGC -XX:-UsePerfData
            -XX:+ExitOnOutOfMemoryError -XX:+UseCompactObjectHeaders --finalization=disabled
            -XX:ReservedCodeCacheSize=240m -XX:ActiveProcessorCount=2 -XX:-OmitStackTraceInFastThrow -XX:MetaspaceSize=256m
            -XX:+UnlockExperimentalVMOptions -XX:hashCode=2 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote
            --add-exports=java.base/io.meridian.simulation.hooks=ALL-UNNAMED --add-opens=java.base/java.lang=ALL-UNNAMED
            --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Djdk.trackAllThreads=false
            -Duser.timezone=UTC -Duser.language=en -Duser.country=US -Djava.net.preferIPv4Stack=true
            -Dcom.google.protobuf.use_unsafe_pre22_gencode=true
            -ea:io.meridian... -XX:+AllowRedefinitionToAddDeleteMethods
            -Djraft.byte_buf.size=1048576 -Djraft.max_collector_size_per_thread=4
            -Dio.netty.transport.noNative=true -Dio.netty.noKeySetOptimization=true -Dio.netty.allocator.type=unpooled
            -Dio.netty.leakDetection.level=disabled -Dio.netty.jfr.enabled=false -Dio.netty.recycler.maxCapacityPerThread=0
            -Dio.netty.processId=1 -Dio.netty.machineId=02:00:00:00:00:01 -Dio.grpc.netty.useCustomAllocator=false
            """;

    /** The exit statuses after SIGINT and SIGTERM. */
    private static final Set<Integer> STOPPED = Set.of(130, 143);

    private static final Set<Jvm> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        // Otherwise the JVMs would finish their scenarios after Ctrl-C, and leave their files in memory.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> RUNNING.forEach(Jvm::stop)));
    }

    private final Build build;
    private Map<String, Path> mutated = Map.of();
    private @Nullable Jvm jvm;

    /**
     * The code that a worker runs.
     *
     * @param options of its JVM
     */
    public record Build(Path jdkPatch, List<Path> classPath, List<String> options) {
        private static final String QUICK_START = "-XX:TieredStopAtLevel=1";
        private static final String CHEAP_C2 = "-XX:MaxInlineLevel=5 -XX:FreqInlineSize=80 -XX:InlineSmallCode=800"
                + " -XX:-DoEscapeAnalysis -XX:LoopUnrollLimit=0 -XX:-UseLoopPredicate -XX:-LoopUnswitching";
        /** The classes of this JVM. */
        public static Build current(Path patches) throws IOException {
            return new Build(
                    JdkPatch.ensureIn(patches).toAbsolutePath(),
                    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                            .map(entry -> Path.of(entry).toAbsolutePath())
                            .toList(),
                    List.of(QUICK_START));
        }

        /**
         * Lets the C2 compiler run, which is slower at first, and pays after some dozen scenarios. No method is much
         * hotter than the others, so cheaper compilations gain more than better ones: they take a third of the time.
         */
        public Build optimized() {
            return new Build(jdkPatch, classPath, List.of(CHEAP_C2.split(" ", -1)));
        }

        /** Has each JVM record in this folder which branches it has taken. */
        public Build measuringReach(Path folder) {
            String option = "-D" + Reach.FOLDER_PROPERTY + "=" + folder.toAbsolutePath();
            return new Build(
                    jdkPatch,
                    classPath,
                    Stream.concat(options.stream(), Stream.of(option)).toList());
        }

        String classPathText() {
            return classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        }
    }

    private static final class Jvm {
        final Path folder;
        final Process process;
        final BufferedReader reports;
        int scenarios;

        Jvm(Build build) throws IOException {
            Path memory = Path.of("/dev/shm");
            boolean hasMemory = Files.isWritable(memory) && memory.toFile().getUsableSpace() > 2L << 30;
            folder = hasMemory
                    ? Files.createTempDirectory(memory, "meridian-simulation")
                    : Files.createTempDirectory("meridian-simulation");
            // Paths appear in messages, so all workers should see the same.
            String seen = Files.exists(Path.of("/proc/self/cwd")) ? "/proc/self/cwd" : folder.toString();
            List<String> command = new ArrayList<>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(List.of(FLAGS.strip().split("\\s+")));
            command.addAll(build.options());
            command.add("-javaagent:" + writeAgent(folder));
            Stream.ofNullable(System.getenv("MERIDIAN_JAVA_OPTS"))
                    .flatMap(options -> Stream.of(options.split("\\s+")))
                    .filter(option -> !option.isEmpty())
                    .forEach(command::add);
            command.addAll(List.of("--patch-module=java.base=" + build.jdkPatch(), "-Duser.dir=" + seen));
            command.addAll(List.of("-Djava.io.tmpdir=" + seen, "-cp", build.classPathText()));
            command.addAll(List.of(RewritingLoader.class.getName(), WorkerMain.class.getName()));
            ProcessBuilder builder = new ProcessBuilder(command)
                    .directory(folder.toFile())
                    .redirectError(folder.resolve("errors.log").toFile());
            // The simulated disk reports its errors in English.
            builder.environment().put("LANGUAGE", "en");
            if (System.getProperty("os.name").equals("Linux")) {
                // JRaft handles SIGUSR2, which the JVM would otherwise use to suspend threads for a profile.
                builder.environment().put("_JAVA_SR_SIGNUM", "60");
                command.add(1, "-XX:+UseTransparentHugePages");
            }
            process = builder.start();
            reports = process.inputReader(StandardCharsets.UTF_8);
            RUNNING.add(this);
        }

        private static Path writeAgent(Path folder) throws IOException {
            Manifest manifest = new Manifest();
            manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
            manifest.getMainAttributes().putValue("Premain-Class", RewritingLoader.class.getName());
            manifest.getMainAttributes().putValue("Can-Redefine-Classes", "true");
            Path jar = folder.resolve("agent.jar");
            new JarOutputStream(Files.newOutputStream(jar), manifest).close();
            return jar;
        }

        synchronized void stop() {
            process.destroy();
            process.onExit().join();
            try {
                Disks.delete(folder);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
            RUNNING.remove(this);
        }
    }

    public Worker(Build build) {
        this.build = build;
    }

    /** What a worker does on its own thread. */
    interface Task {
        void run(Worker worker) throws IOException;
    }

    /** Runs a task with each worker at the same time, and waits for all. */
    static void onEach(List<Worker> workers, Task task) throws IOException, InterruptedException {
        try (ExecutorService threads = Executors.newFixedThreadPool(workers.size())) {
            List<Callable<Worker>> calls = workers.stream()
                    .<Callable<Worker>>map(worker -> () -> {
                        task.run(worker);
                        return worker;
                    })
                    .toList();
            for (Future<Worker> done : threads.invokeAll(calls)) {
                var _ = done.get();
            }
        } catch (ExecutionException failed) {
            throw new IOException("a worker cannot run: " + failed.getCause(), failed);
        }
    }

    /** Makes later scenarios run with the classes of a mutant, as {@link Mutant#compile} returns them. */
    public Worker mutate(Map<String, Path> classes) {
        mutated = classes;
        return this;
    }

    /** Runs a scenario. If the JVM dies, the report blames the simulator. */
    public Report run(Plan plan, boolean keepsTimeline) throws IOException {
        return run(plan, keepsTimeline, Long.MAX_VALUE);
    }

    /** The same, but the scenario passes once it has run for this many simulated seconds. */
    Report run(Plan plan, boolean keepsTimeline, long secondsMax) throws IOException {

        if (jvm != null && jvm.scenarios == SCENARIOS_PER_JVM) {
            close();
        }
        Jvm running = jvm != null ? jvm : new Jvm(build);
        jvm = running;
        running.scenarios++;
        Writer requests = running.process.outputWriter(StandardCharsets.UTF_8);
        requests.write(
                JSON.writeValueAsString(new WorkerMain.Request(plan, keepsTimeline, secondsMax, mutated)) + "\n");
        requests.flush();
        StringBuilder other = new StringBuilder();
        for (String line = running.reports.readLine(); line != null; line = running.reports.readLine()) {
            if (line.startsWith("{")) {
                return JSON.readValue(line, Report.class);
            }
            if (line.equals(WorkerMain.NEEDS_NEW_JVM)) {
                close();
                return run(plan, keepsTimeline, secondsMax);
            }
            other.append(line).append('\n');
        }
        if (STOPPED.contains(running.process.onExit().join().exitValue())) {
            throw new IOException("a signal has stopped the worker");
        }
        String evidence =
                "the worker's JVM has exited:\n" + other + Files.readString(running.folder.resolve("errors.log"));
        close();
        return Report.ofSimulatorFault(evidence);
    }

    @Override
    public void close() {
        Jvm stopping = jvm;
        jvm = null;
        if (stopping != null) {
            stopping.stop();
        }
    }
}
