// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.google.protobuf.ByteString;
import io.meridian.proto.Parcel;
import io.meridian.proto.ParcelEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Fills the parcels of one stream, and decides what the {@link ParcelShelf} at its other end keeps: an entry that is
 * there is sent as its number. It holds no entry itself. For one thread, except {@link #isShelved}
 * and {@link #isPast}.
 */
final class ParcelPacker {
    private record Shelved(Shipment.EntryName name, long number, int bytes) {}

    private final long shelfBytes;
    private final Map<Shipment.EntryName, Shelved> byName = new ConcurrentHashMap<>();
    private final Deque<Shelved> oldestFirst = new ArrayDeque<>();
    // By replica: the last entry of its log that had to make room.
    private final Map<Long, Shipment.EntryName> lastDropped = new ConcurrentHashMap<>();
    private long bytes;
    private long nextNumber = 1;

    /** @param shelfBytes no more than {@link ParcelShelf#BYTES_MAX} */
    ParcelPacker(long shelfBytes) {
        this.shelfBytes = shelfBytes;
    }

    boolean isShelved(Shipment.EntryName name) {
        return byName.containsKey(name);
    }

    /** Whether this entry, or a later one, had to make room: a learner that needs it is a shelf behind. */
    boolean isPast(Shipment.EntryName name) {
        Shipment.EntryName dropped = lastDropped.get(name.replica());
        return dropped != null && !name.isBeyond(dropped);
    }

    /** @param mayShelve whether other learners may want these entries from the same node */
    void pack(Shipment shipment, boolean mayShelve, Parcel.Builder parcel) {
        parcel.setRequest(shipment.head().toByteString());
        int start = 0;
        for (int i = 0; i < shipment.head().getEntriesCount(); i++) {
            int end = start + (int) shipment.head().getEntries(i).getDataLen();
            if (end > start) {
                parcel.addEntries(entry(shipment.nameOf(i), shipment.data().substring(start, end), mayShelve));
            }
            start = end;
        }
        if (start != shipment.data().size()) {
            throw new IllegalArgumentException("a request has more bytes than its entries");
        }
        // Only now: the other end, too, takes a parcel's entries first, and then makes room.
        while (bytes > shelfBytes || oldestFirst.size() > ParcelShelf.ENTRIES_MAX) {
            Shelved oldest = oldestFirst.remove();
            byName.remove(oldest.name());
            lastDropped.merge(oldest.name().replica(), oldest.name(), (had, now) -> now.isBeyond(had) ? now : had);
            bytes -= oldest.bytes();
        }
        parcel.setKeepFrom(
                oldestFirst.isEmpty() ? nextNumber : oldestFirst.element().number());
    }

    private ParcelEntry.Builder entry(Shipment.EntryName name, ByteString data, boolean mayShelve) {
        Shelved known = byName.get(name);
        if (known != null) {
            return ParcelEntry.newBuilder().setNumber(known.number());
        }
        ParcelEntry.Builder entry = ParcelEntry.newBuilder().setData(data);
        if (mayShelve && data.size() <= shelfBytes) {
            Shelved added = new Shelved(name, nextNumber++, data.size());
            byName.put(name, added);
            oldestFirst.add(added);
            bytes += added.bytes();
            entry.setNumber(added.number());
        }
        return entry;
    }

    boolean isEmpty() {
        return oldestFirst.isEmpty();
    }

    /**
     * Counts on nothing that was sent so far. No number is given twice, so none can stand for another entry.
     *
     * @return the number from which the shelf is to keep entries
     */
    long beginAnew() {
        byName.clear();
        lastDropped.clear();
        oldestFirst.clear();
        bytes = 0;
        return nextNumber;
    }
}
