// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.document;

import io.meridian.engine.Bytes;
import io.meridian.engine.SipHash;
import io.meridian.engine.value.FieldTable;
import io.meridian.engine.value.UndoLog;
import org.jspecify.annotations.Nullable;

/** A large object, stored as a hash table of members with packed values. */
public final class LargeObject extends LargeJson {
    private static final int OBJECT_BYTES = 112;

    private final FieldTable members;

    LargeObject(SipHash hash, int capacity) {
        this(new FieldTable(hash, capacity));
        members.abandonOrder();
    }

    private LargeObject(FieldTable members) {
        this.members = members;
    }

    @Override
    public Kind kind() {
        return Kind.OBJECT;
    }

    @Override
    public int size() {
        return members.size();
    }

    @Override
    public Json at(int position) {
        return decodeChild(members.valueAt(position));
    }

    @Override
    public @Nullable Member member(Bytes name) {
        int position = members.find(name);
        return position < 0 ? null : new Member(position, at(position));
    }

    @Override
    public void forEach(int from, Visitor visitor) {
        boolean more = true;
        for (int i = from; more && i < members.size(); i++) {
            more = visitor.visit(i, at(i));
        }
    }

    @Override
    public void forEachChild(NamedVisitor visitor) {
        boolean more = true;
        for (int i = 0; more && i < members.size(); i++) {
            more = visitor.visit(members.fieldAt(i), at(i));
        }
    }

    /** Appends a member, or replaces the value of an existing one. */
    public void put(Bytes name, Json value) {
        int position = members.find(name);
        if (position >= 0) {
            drop(members.valueAt(position));
        }
        members.set(name, encodeChild(value));
    }

    @Override
    public void set(int position, Json child) {
        put(members.fieldAt(position), child);
    }

    @Override
    public void remove(int position) {
        drop(members.valueAt(position));
        members.remove(members.fieldAt(position));
    }

    @Override
    public void recount(int position) {
        recount(members.valueAt(position));
    }

    @Override
    long packedBytes() {
        // The table stores a length with each value, which a packed object does not.
        return members.packedBytes() - members.size();
    }

    @Override
    long ownMemoryBytes() {
        return OBJECT_BYTES + members.memoryBytes();
    }

    @Override
    void checkpointChildren(UndoLog log) {
        members.checkpoint(log);
    }

    @Override
    public LargeObject copy() {
        LargeObject copy = new LargeObject(members.copy());
        copy.adoptParts(this, LargeJson::copy);
        return copy;
    }
}
