// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import io.meridian.chaos.check.Verdict;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that deleted databases leave no files of their sleeping keys behind. */
final class SleepFiles {
    private static final Pattern NAME = Pattern.compile("(?:db|tmp)-(\\d+)-.*");

    /** After a failover, these hold the replicas that were given up, until an operator deletes them. */
    private static final Set<String> SET_ASIDE = Set.of("lost", "kept");

    private static final int CONFIGURED_ID_MAX = 65_535;

    private SleepFiles() {}

    /** @param live the ids of the created databases that exist */
    static Verdict check(List<Path> dataFolders, Set<Integer> live) {
        List<String> leftovers = new ArrayList<>();
        int count = 0;
        for (File file :
                dataFolders.stream().flatMap(folder -> filesIn(folder.toFile())).toList()) {
            Matcher name = NAME.matcher(file.getName());
            if (name.matches() && Integer.parseInt(name.group(1)) > CONFIGURED_ID_MAX) {
                count++;
                if (!live.contains(Integer.parseInt(name.group(1)))) {
                    leftovers.add(file + " belongs to a deleted database");
                }
            }
        }
        return Verdict.of(leftovers, "all " + count + " files of sleeping databases belong to existing ones");
    }

    /** Unlike {@code Files.walk}, this tolerates folders that a node deletes meanwhile. */
    private static Stream<File> filesIn(File file) {
        File[] children = file.listFiles(child -> !SET_ASIDE.contains(child.getName()));
        return children == null ? Stream.of(file) : Stream.of(children).flatMap(SleepFiles::filesIn);
    }
}
