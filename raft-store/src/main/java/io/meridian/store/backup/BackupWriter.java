// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.Bytes;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.store.files.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes one backup of a replica. The manifest goes last; without it, the other files do not count as a backup. */
final class BackupWriter {
    private static final Logger LOG = LoggerFactory.getLogger(BackupWriter.class);

    private final GroupFiles files;
    private final Source source;
    private final ProgressListener progressListener;
    // The files that may be in the target by now, newest first.
    private final Deque<String> uploaded = new ArrayDeque<>();
    private final AtomicReference<@Nullable String> abandonedList;
    // The list of segments, once it names pieces that a later backup could reuse.
    private @Nullable String reusableList;
    private final List<Integer> lostSleepers = new ArrayList<>();
    private long bytes;

    /** @param abandonedList the list of segments that this node's last failed attempt has left, if any */
    BackupWriter(
            GroupFiles files,
            Source source,
            ProgressListener progressListener,
            AtomicReference<@Nullable String> abandonedList) {
        this.abandonedList = abandonedList;
        this.files = files;
        this.source = source;
        this.progressListener = progressListener;
    }

    /** @param databases the cluster's database names, by id */
    Backup write(Map<Integer, String> databases, Supplier<Origin> origin) throws IOException {
        // Avoids saving a snapshot for a target that does not respond.
        var _ = files.list(GroupFiles.folderOf(source.incarnation()) + "backups/");
        try (HeldSegments segments = source.holdSegments()) {
            return write(databases, origin, segments);
        }
    }

    private Backup write(Map<Integer, String> databases, Supplier<Origin> origin, HeldSegments segments)
            throws IOException {
        progressListener.report("saving a snapshot", 0, 0);
        Source.Saved saved = source.save();
        try {
            Backup.Names names = Backup.Names.fresh(source.incarnation(), saved.millis());
            int entryParts;
            int snapshotParts;
            // Closed before the segments are sent, which may take hours.
            try (InputStream snapshot = saved.snapshot();
                    Source.Sleepers sleepers = saved.sleepers()) {
                // The entries go first, because log compaction does not wait for them.
                entryParts = putEntries(names, saved);
                snapshotParts = putSnapshot(names, snapshot, saved.snapshotBytes());
                putSleepers(names, sleepers);
            }
            SegmentUpload.Result uploadedSegments = putSegments(names, segments, saved);
            Backup backup = new Backup(
                    names.incarnation(),
                    names.id(),
                    source.epoch(),
                    saved.position(),
                    saved.millis(),
                    saved.digest(),
                    snapshotParts,
                    entryParts,
                    bytes + uploadedSegments.bytes(),
                    databases,
                    saved.sleepers().stubs().size(),
                    uploadedSegments.bytes(),
                    uploadedSegments.lost(),
                    lostSleepers,
                    saved.lostKeys().get());
            // Shared by all backups of the incarnation, so it stays if this one fails.
            files.put(origin.get().nameFor(names.incarnation()), Bytes.EMPTY);
            // Once the manifest may exist, another node may reuse these files, so only retention may delete them.
            uploaded.removeIf(SleeperFile.NAME.asMatchPredicate());
            put(names.description(), backup.encoded());
            return backup;
        } catch (IOException | RuntimeException failed) {
            // This attempt's list names all that is reusable of the previous one's, so one of them is enough.
            String superseded = reusableList == null ? null : abandonedList.getAndSet(reusableList);
            if (superseded != null) {
                uploaded.addLast(superseded);
            }
            deleteUploaded();
            throw failed;
        }
    }

    private int putEntries(Backup.Names names, Source.Saved saved) throws IOException {
        int parts = 0;
        EntryPack pack = new EntryPack();
        long last = saved.position().index();
        for (long index = saved.snapshotIndex() + 1; index <= last; index++) {
            pack.add(source.entry(index)
                    .orElseThrow(() -> new IOException("the log was compacted before its entries were uploaded")));
            if (pack.isFull() || index == last) {
                put(names.entries(parts++), pack.bytes());
                pack = new EntryPack();
            }
        }
        return parts;
    }

    private int putSnapshot(Backup.Names names, InputStream snapshot, long total) throws IOException {
        int parts = 0;
        long done = 0;
        for (byte[] part = snapshot.readNBytes(GroupFiles.FILE_BYTES.get());
                part.length > 0;
                part = snapshot.readNBytes(GroupFiles.FILE_BYTES.get())) {
            progressListener.report("sending the snapshot", Math.min(done, total), total);
            put(names.snapshot(parts++), Bytes.of(part));
            done += part.length;
        }
        if (done < total) {
            throw new IOException("a file of the snapshot is shorter than it was");
        }
        return parts;
    }

    private void putSleepers(Backup.Names names, Source.Sleepers sleepers) throws IOException {
        List<SleepingKeys> stubs = sleepers.stubs();
        if (stubs.isEmpty()) {
            return;
        }
        progressListener.report("checking sleeping databases", 0, 0);
        uploaded.push(names.sleepers());
        List<SleeperFile> list = claimSleepers(names, sleepers);
        for (int i = 0; i < stubs.size(); i++) {
            SleeperFile file = list.get(i);
            if (file.isLost()) {
                lostSleepers.add(stubs.get(i).database());
                continue;
            }
            if (!file.uploader().equals(names.id())) {
                bytes += file.bytes();
                continue;
            }
            progressListener.report("sending sleeping databases", i, stubs.size());
            try (InputStream in = sleepers.open(stubs.get(i))) {
                long left = file.bytes();
                for (String part : file.parts(names.incarnation())) {
                    put(part, nextPart(in, left));
                    left -= GroupFiles.FILE_BYTES.get();
                }
                if (in.read() >= 0) {
                    throw new IOException("the file " + file.name() + " is longer than it was");
                }
            }
        }
    }

    /** Stores the list of sleeping databases, which reuses the files of the newest finished backup if it can. */
    private List<SleeperFile> claimSleepers(Backup.Names names, Source.Sleepers sleepers) throws IOException {
        SharedFiles<SleeperFile> shared = SleeperFile.ofGroup(files, names.incarnation());
        Set<String> present = shared.backupFiles();
        Optional<Backup.Names> base = present.stream()
                .flatMap(name -> SleeperFile.backupOfList(name).stream())
                .filter(backup -> present.contains(backup.description()))
                .max(Comparator.comparing(Backup.Names::id));
        if (base.isPresent()) {
            try {
                List<SleeperFile> list = listOf(names, sleepers, reusableFrom(shared, base.get()));
                shared.claimFromFinished(names.sleepers(), list, base.get().description());
                return list;
            } catch (UnusableException gone) {
                LOG.info("backup {} uploads all sleeping databases again: {}", names.id(), gone.getMessage());
            }
        }
        List<SleeperFile> list = listOf(names, sleepers, Map.of());
        shared.writeList(names.sleepers(), list);
        return list;
    }

    private static Map<String, SleeperFile> reusableFrom(SharedFiles<SleeperFile> shared, Backup.Names base)
            throws IOException {
        if (!shared.hasCurrentKey(base.sleepers())) {
            return Map.of();
        }
        Set<String> present = shared.names().stream().map(shared::pathOf).collect(Collectors.toSet());
        return shared.readList(base.sleepers()).stream()
                .filter(file -> !file.isLost() && present.containsAll(file.parts(base.incarnation())))
                .collect(Collectors.toMap(SleeperFile::name, file -> file));
    }

    private static List<SleeperFile> listOf(
            Backup.Names names, Source.Sleepers sleepers, Map<String, SleeperFile> reusable) throws IOException {
        List<SleeperFile> list = new ArrayList<>();
        for (SleepingKeys stub : sleepers.stubs()) {
            SleeperFile known = reusable.get(stub.fileName());
            list.add(known != null ? known : new SleeperFile(stub.fileName(), names.id(), sleepers.check(stub)));
        }
        return list;
    }

    private SegmentUpload.Result putSegments(Backup.Names names, HeldSegments segments, Source.Saved saved)
            throws IOException {
        SegmentUpload upload =
                new SegmentUpload(StoredSegment.ofGroup(files, names.incarnation()), segments, progressListener);
        try {
            return upload.run(names.segments(), saved.segments());
        } finally {
            if (upload.hasSent()) {
                reusableList = names.segments();
            } else {
                uploaded.push(names.segments());
            }
        }
    }

    private static Bytes nextPart(InputStream in, long leftBytes) throws IOException {
        byte[] part = new byte[(int) Math.min(GroupFiles.FILE_BYTES.get(), leftBytes)];
        if (in.readNBytes(part, 0, part.length) < part.length) {
            throw new IOException("a file of the snapshot is shorter than it was");
        }
        return Bytes.of(part);
    }

    private void put(String name, Bytes content) throws IOException {
        uploaded.push(name);
        files.put(name, content);
        bytes += content.length();
    }

    private void deleteUploaded() {
        try {
            for (String name : uploaded) {
                files.delete(name);
            }
        } catch (IOException failed) {
            LOG.info(
                    "a backup that failed has left files in {}, which are deleted later: {}",
                    files,
                    FileErrors.text(failed));
        }
    }
}
