// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.campaign;

import io.meridian.simulation.patch.Reach;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.analysis.ISourceFileCoverage;
import org.jacoco.core.tools.ExecFileLoader;

/** Which branches of the measured modules a campaign has taken. */
public final class ReachReport {
    private final Map<String, List<ISourceFileCoverage>> sources = new TreeMap<>();

    /** Reads what the workers have recorded in a folder. */
    public ReachReport(Path folder, List<Path> classPath) throws IOException {
        ExecFileLoader recorded = new ExecFileLoader();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.exec")) {
            for (Path file : files) {
                recorded.load(file.toFile());
            }
        }
        for (Map.Entry<String, String> module : Reach.MODULES.entrySet()) {
            CoverageBuilder coverage = new CoverageBuilder();
            Pattern location =
                    Pattern.compile(".*(meridian-%1$s-[^/]*jar|/%1$s/target/classes)".formatted(module.getKey()));
            Path classes = classPath.stream()
                    .filter(entry -> location.matcher(entry.toString()).matches())
                    .findFirst()
                    .orElseThrow(() -> new IOException("the class path lacks the module " + module.getKey()));
            var _ = new Analyzer(recorded.getExecutionDataStore(), coverage).analyzeAll(classes.toFile());
            sources.put(module.getKey(), List.copyOf(coverage.getSourceFiles()));
        }
    }

    /** The share of each module's branches that were taken. */
    public Map<String, Double> percentages() {
        Map<String, Double> all = new TreeMap<>();
        sources.forEach((module, files) -> all.put(
                module, 100.0 * count(files, ICounter::getCoveredCount) / count(files, ICounter::getTotalCount)));
        return all;
    }

    private static int count(List<ISourceFileCoverage> files, ToIntFunction<ICounter> part) {
        return files.stream()
                .map(ISourceFileCoverage::getBranchCounter)
                .mapToInt(part)
                .sum();
    }

    /** The modules whose share is below that in a properties file, in words. */
    public List<String> shortfalls(Path floors) throws IOException {
        Properties least = new Properties();
        try (Reader text = Files.newBufferedReader(floors)) {
            least.load(text);
        }
        return percentages().entrySet().stream()
                .filter(module -> module.getValue() < Double.parseDouble(least.getProperty(module.getKey(), "100")))
                .map(module -> String.format(
                        Locale.ROOT,
                        "%s has reached %.1f %% of its branches, and %s requires %s %%",
                        module.getKey(),
                        module.getValue(),
                        floors,
                        least.getProperty(module.getKey(), "100")))
                .toList();
    }

    /** A line for each source file with branches that were not taken, most first, with the numbers of their lines. */
    public List<String> missedBranches() {
        return sources.values().stream()
                .flatMap(List::stream)
                .filter(file -> file.getBranchCounter().getMissedCount() > 0)
                .sorted(Comparator.comparingInt((ISourceFileCoverage file) ->
                                -file.getBranchCounter().getMissedCount())
                        .thenComparing(ISourceFileCoverage::getName))
                .map(file -> "%d of %d\t%s/%s\t%s"
                        .formatted(
                                file.getBranchCounter().getMissedCount(),
                                file.getBranchCounter().getTotalCount(),
                                file.getPackageName(),
                                file.getName(),
                                IntStream.rangeClosed(file.getFirstLine(), file.getLastLine())
                                        .filter(line -> file.getLine(line)
                                                        .getBranchCounter()
                                                        .getMissedCount()
                                                > 0)
                                        .mapToObj(Integer::toString)
                                        .collect(Collectors.joining(" "))))
                .toList();
    }
}
