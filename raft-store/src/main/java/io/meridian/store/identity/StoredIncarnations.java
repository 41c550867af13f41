// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.identity;

import io.meridian.store.files.IdentityFile;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import java.io.File;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the incarnations of a store's groups without opening its replicas, because a node calls its peers before it
 * opens them.
 */
public final class StoredIncarnations {
    private static final Logger LOG = LoggerFactory.getLogger(StoredIncarnations.class);

    private static final Pattern ESCAPE = Pattern.compile("_([0-9a-f]{4})");

    private StoredIncarnations() {}

    /** The incarnations of the cluster's initial groups, by group. Changes nothing on disk. */
    public static Map<String, Long> read(Path store) {
        Map<String, Long> found = new TreeMap<>();
        File[] replicas = store.resolve("groups").toFile().listFiles();
        for (File replica : replicas == null ? new File[0] : replicas) {
            IdentityFile commitIndexFile = new IdentityFile(replica.toPath(), "floor");
            if (!commitIndexFile.exists()) {
                continue;
            }
            try {
                String group = ReplicaFolder.identityIn(replica.toPath()).read().get("group");
                long incarnation = Long.parseLong(commitIndexFile.read().getOrDefault("incarnation", "0"));
                // The name is longer for a group that was added later, and for a directory that was renamed by hand.
                if (group != null
                        && incarnation != 0
                        && unescaped(replica.getName()).equals("g-" + group)) {
                    found.put(group, incarnation);
                }
            } catch (StoreException | NumberFormatException unreadable) {
                // Opening the replica reports this, with a remedy.
                LOG.debug("no incarnation in {}: {}", replica, unreadable.getMessage());
            }
        }
        return found;
    }

    private static String unescaped(String name) {
        return ESCAPE.matcher(name)
                .replaceAll(code -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 16))));
    }
}
