// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import com.google.protobuf.InvalidProtocolBufferException;
import io.meridian.metadata.Topology;
import io.meridian.proto.TopologyRecord;
import io.meridian.store.files.IdentityFile;
import io.meridian.store.files.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/** The newest topology that a node knows, stored in its data directory. Not thread-safe. */
public final class TopologyFile {
    private static final String NAME = "topology";
    private static final String RECORD = "record";
    private static final String FORGOTTEN = "forgotten";

    private final Path path;
    private final IdentityFile file;

    public TopologyFile(Path directory) {
        this.path = directory.resolve(NAME);
        this.file = IdentityFile.withSpare(directory, NAME);
    }

    /** Whether the node has an authoritative topology, which overrides the configured seeds. */
    public boolean exists() {
        return file.exists();
    }

    /** Empty until the node has seen all groups of the seed topology serving, or has learned that from another node. */
    Optional<KnownTopology> read() throws StoreException {
        if (!file.exists()) {
            return Optional.empty();
        }
        file.repair();
        try {
            Map<String, String> values = file.read();
            return Optional.of(new KnownTopology(new Topology(decode(values, RECORD)), decode(values, FORGOTTEN)));
        } catch (StoreException | InvalidProtocolBufferException | IllegalArgumentException damaged) {
            throw new StoreException(
                    path + " is unusable: " + damaged.getMessage()
                            + ". Remove it and its spare copy while other nodes are running: they will send it again",
                    damaged);
        }
    }

    private static TopologyRecord decode(Map<String, String> values, String name)
            throws InvalidProtocolBufferException {
        return TopologyRecord.parseFrom(Base64.getDecoder().decode(values.getOrDefault(name, "")));
    }

    void write(KnownTopology known) throws IOException {
        file.write(Map.of(RECORD, encode(known.topology().record()), FORGOTTEN, encode(known.forgotten())));
    }

    private static String encode(TopologyRecord record) {
        return Base64.getEncoder().encodeToString(record.toByteArray());
    }
}
