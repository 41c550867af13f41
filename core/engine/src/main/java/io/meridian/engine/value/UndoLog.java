// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The actions that undo the changes of the running transaction or script; a rollback runs them in reverse order. */
public final class UndoLog {
    private final List<Runnable> actions = new ArrayList<>();
    private final List<Runnable> detachers = new ArrayList<>();

    public void add(Runnable undo) {
        actions.add(undo);
    }

    /** Adds an action that makes a structure stop recording. It runs at the commit, or before the rollback. */
    public void onEnd(Runnable detach) {
        detachers.add(detach);
    }

    /**
     * Starts the journal of a large structure.
     *
     * @param heapBytes its size
     * @param copier copies it, and returns the action that restores it from that copy
     */
    public Journal journal(long heapBytes, Supplier<Runnable> copier) {
        return new Journal(heapBytes, copier);
    }

    public void commit() {
        detachers.forEach(Runnable::run);
    }

    public void rollBack() {
        detachers.forEach(Runnable::run);
        actions.reversed().forEach(Runnable::run);
    }

    /**
     * Records the inverse of each change to one structure, so that a few changes cost no copy. After many changes it
     * takes one shallow copy instead and records no more, which bounds its memory.
     */
    public final class Journal {
        /** The approximate heap bytes of an action. */
        private static final int ACTION_BYTES = 32;

        /** A journal may hold this many bytes, plus this part of its structure's size. */
        private static final int BYTES_MIN = 1024;

        private static final int SIZE_DIVISOR = 8;

        private final Supplier<Runnable> copier;
        private long bytesLeft;

        private Journal(long heapBytes, Supplier<Runnable> copier) {
            this.copier = copier;
            this.bytesLeft = BYTES_MIN + heapBytes / SIZE_DIVISOR;
        }

        /**
         * Whether the caller must {@link #add} the inverse of a change that it is about to make.
         *
         * @param bytes the content that the inverse keeps alive
         */
        public boolean needsInverse(long bytes) {
            if (bytes + ACTION_BYTES > bytesLeft) {
                copy();
                return false;
            }
            bytesLeft -= bytes + ACTION_BYTES;
            return true;
        }

        public void add(Runnable inverse) {
            actions.add(inverse);
        }

        /** Takes the copy now, unless it has been taken; call before a change that has no cheap inverse. */
        public void copy() {
            if (bytesLeft >= 0) {
                bytesLeft = -1;
                actions.add(copier.get());
            }
        }
    }
}
