// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import java.util.Arrays;

/**
 * The entries of a large {@link FieldTable}, in copy-on-write pages, so that neither growing nor copying moves them
 * all.
 */
final class EntryPages {
    // 4 KiB, which the first write to a shared page copies.
    private static final int PAGE_BITS = 10;
    private static final int PAGE_ENTRIES = 1 << PAGE_BITS;
    private static final byte[][] NO_PAGE = {};

    private byte[][][] pages;
    // Whether a page may belong to a copy too, and must not be changed.
    private boolean[] isShared;

    EntryPages() {
        this(new byte[0][][], new boolean[0]);
    }

    private EntryPages(byte[][][] pages, boolean[] isShared) {
        this.pages = pages;
        this.isShared = isShared;
    }

    /** A copy that shares all pages. The shared lock suffices: readers ignore the flags, and copies only set them. */
    EntryPages copy() {
        Arrays.fill(isShared, true);
        return new EntryPages(pages.clone(), isShared.clone());
    }

    byte[] get(int position) {
        return pages[position >>> PAGE_BITS][position & (PAGE_ENTRIES - 1)];
    }

    /** Replaces an entry, or adds one after the last. */
    void set(int position, byte[] entry) {
        int page = position >>> PAGE_BITS;
        if (page == pages.length) {
            pages = Arrays.copyOf(pages, page + (page >> 1) + 1);
            Arrays.fill(pages, page, pages.length, NO_PAGE);
            isShared = Arrays.copyOf(isShared, pages.length);
        }
        if (isShared[page] || pages[page].length == 0) {
            pages[page] = Arrays.copyOf(pages[page], PAGE_ENTRIES);
            isShared[page] = false;
        }
        pages[page][position & (PAGE_ENTRIES - 1)] = entry;
    }

    /** Frees the page after the one that holds this position. One spare page avoids reallocating at a boundary. */
    void trimAfter(int position) {
        int next = (position >>> PAGE_BITS) + 1;
        if (next < pages.length && pages[next].length > 0) {
            pages[next] = NO_PAGE;
        }
    }
}
