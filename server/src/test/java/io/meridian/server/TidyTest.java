// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import static io.meridian.testkit.SourceTree.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Enforces the rules of docs/internals/style.md that can be checked from the files alone. */
final class TidyTest {
    private static final int LINES_MAX = 900;
    private static final int JAVA_FILES_MIN = 300;
    private static final String LICENCE = "// SPDX-License-Identifier: Apache-2.0";
    private static final int COMMENT_MAX = 120;
    private static final Pattern COMMENT = Pattern.compile("//|/?\\*");
    // Matches markers of unfinished work.
    private static final Pattern MARK = Pattern.compile("\\b(FIXME|XXX)\\b|\\bTODO\\b(?! \\(#[0-9]+\\))");
    private static final Pattern MEMBER = Pattern.compile("`([A-Z]\\w+)\\.([a-z]\\w+)");
    private static final Pattern ADR = Pattern.compile("([0-9]{4})-[a-z0-9-]+\\.md");

    private static List<String> lines(Path file) throws IOException {
        return Files.readString(file).lines().toList();
    }

    @Test
    void sourcesAreFound() {
        assertThat(SourceFiles.endingWith(".java")).hasSizeGreaterThan(JAVA_FILES_MIN);
        assertThat(SourceFiles.endingWith(".md")).hasSizeGreaterThan(5);
    }

    @Test
    void sourcesHaveALicenceHeaderAndStayWithinTheLengthLimits() throws IOException {
        List<String> violations = new ArrayList<>();
        for (Path file : SourceFiles.endingWith(".java")) {
            List<String> lines = lines(file);
            if (lines.isEmpty() || !lines.getFirst().equals(LICENCE)) {
                violations.add(file + " does not begin with " + LICENCE);
            }
            if (lines.size() > LINES_MAX) {
                violations.add(file + " has " + lines.size() + " lines: split it by responsibility");
            }
            lines.stream()
                    .filter(line -> line.length() > COMMENT_MAX
                            && COMMENT.matcher(line.strip()).lookingAt())
                    .forEach(line -> violations.add(file + " has a comment wider than the line limit: " + line));
        }
        assertThat(violations).isEmpty();
    }

    @Test
    void sourcesHaveNoTabsOrMarkersOfUnfinishedWork() throws IOException {
        List<String> violations = new ArrayList<>();
        for (Path file : SourceFiles.endingWith(".java")) {
            if (file.endsWith("TidyTest.java")) {
                continue; // this file has to spell out the markers
            }
            List<String> lines = lines(file);
            for (int i = 0; i < lines.size(); i++) {
                if (lines.get(i).indexOf('\t') >= 0
                        || MARK.matcher(lines.get(i)).find()) {
                    violations.add(file + ":" + (i + 1) + " " + lines.get(i).strip());
                }
            }
        }
        assertThat(violations).isEmpty();
    }

    @Test
    void everyPackageHasANullMarkedPackageInfo() throws IOException {
        Set<Path> folders = new TreeSet<>();
        for (Path file : SourceFiles.endingWith(".java")) {
            String name = file.toString();
            if (!name.contains("/src/main/java/") || name.contains("/bench/src/main/java/io/meridian/resp/")) {
                continue; // tests and benchmarks may add classes to a package that is documented elsewhere
            }
            folders.add(java.util.Objects.requireNonNull(file.getParent()));
        }
        List<String> violations = new ArrayList<>();
        for (Path folder : folders) {
            Path info = folder.resolve("package-info.java");
            if (!Files.exists(info) || !Files.readString(info).contains("@NullMarked")) {
                violations.add(folder + " has no package-info.java with @NullMarked");
            }
        }
        assertThat(violations).isEmpty();
    }

    @Test
    void aPageHasOneTitle() throws IOException {
        List<String> violations = new ArrayList<>();
        for (Path file : SourceFiles.endingWith(".md")) {
            boolean isCode = false;
            int titles = 0;
            for (String line : lines(file)) {
                isCode ^= line.strip().startsWith("```");
                titles += !isCode && line.startsWith("# ") ? 1 : 0;
            }
            if (titles != 1) {
                violations.add(file + " has " + titles + " titles");
            }
        }
        assertThat(violations).isEmpty();
    }

    /** Documentation is easily overlooked when code is renamed. */
    @Test
    void membersNamedInTheDocsExist() throws IOException {
        List<String> violations = new ArrayList<>();
        for (Path page : SourceFiles.endingWith(".md")) {
            Matcher member = MEMBER.matcher(Files.readString(page));
            while (member.find()) {
                Pattern name = Pattern.compile("\\b" + member.group(2) + "\\b");
                List<Path> sources = SourceFiles.endingWith("/" + member.group(1) + ".java");
                boolean exists = sources.isEmpty();
                for (Path source : sources) {
                    exists |= name.matcher(Files.readString(source)).find();
                }
                if (!exists) {
                    violations.add(page + " names " + member.group());
                }
            }
        }
        assertThat(violations).isEmpty();
    }

    @Test
    void adrsAreNumberedWithoutGaps() {
        List<String> numbers = new ArrayList<>();
        for (Path file : SourceFiles.endingWith("")) {
            if (file.startsWith(ROOT.resolve("docs/adr")) && !file.endsWith("README.md")) {
                Matcher name = ADR.matcher(String.valueOf(file.getFileName()));
                assertThat(name.matches()).as("%s is named NNNN-title.md", file).isTrue();
                numbers.add(name.group(1));
            }
        }
        numbers.sort(null);
        for (int i = 0; i < numbers.size(); i++) {
            assertThat(numbers.get(i)).isEqualTo("%04d".formatted(i + 1));
        }
    }
}
