// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.cold;

import io.meridian.engine.Bytes;
import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.cold.ColdSource;
import io.meridian.engine.value.ValueTypes;
import io.meridian.store.log.Folders;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Private links to the cold files of a snapshot that is being sent. Closing deletes them. */
public final class HeldColdFiles implements ColdSource, Closeable {
    private final Path folder;
    private final ValueTypes types;
    private final Map<String, Long> lengths = new TreeMap<>();

    HeldColdFiles(Path snapshot, List<Long> ids, Path folder, ValueTypes types) throws IOException {
        this.folder = folder;
        this.types = types;
        try {
            for (long id : ids) {
                String name = ColdFile.nameOf(id);
                Folders.link(Files.createDirectories(folder).resolve(name), snapshot.resolve(name));
                lengths.put(name, Files.size(folder.resolve(name)));
            }
        } catch (IOException failed) {
            close();
            throw failed;
        }
    }

    /** The length of each file, by name. */
    public Map<String, Long> lengths() {
        return lengths;
    }

    /** Opens one of these files, and no other. */
    public FileChannel open(String name) throws IOException {
        if (!lengths.containsKey(name)) {
            throw new NoSuchFileException(name);
        }
        return FileChannel.open(folder.resolve(name), StandardOpenOption.READ);
    }

    @Override
    public ValueTypes types() {
        return types;
    }

    @Override
    public Bytes read(ColdRecord record) {
        return ColdFile.read(folder, record);
    }

    @Override
    public void close() throws IOException {
        Folders.deleteAll(folder);
    }
}
