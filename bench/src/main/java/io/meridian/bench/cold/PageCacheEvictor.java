// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.cold;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Drops a folder's files from Linux's page cache every second. Unlike a memory cgroup, this needs no privilege. */
final class PageCacheEvictor implements AutoCloseable {
    private static final int READ_ONLY = 0;
    private static final int DONT_NEED = 4;

    private final MethodHandle open = function("open", ADDRESS, JAVA_INT);
    private final MethodHandle advise = function("posix_fadvise", JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);
    private final MethodHandle close = function("close", JAVA_INT);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> task;

    PageCacheEvictor(Path folder) {
        evict(folder);
        task = timer.scheduleWithFixedDelay(() -> evict(folder), 1, 1, TimeUnit.SECONDS);
    }

    // The descriptors match the declarations in Linux's C library.
    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, MemoryLayout... parameters) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
    }

    /** The files below a folder, which may change meanwhile. */
    static Stream<File> filesIn(File folder) {
        File[] children = folder.listFiles();
        return children == null ? Stream.of(folder) : Stream.of(children).flatMap(PageCacheEvictor::filesIn);
    }

    private void evict(Path folder) {
        try (Arena arena = Arena.ofConfined()) {
            for (File file : filesIn(folder.toFile()).toList()) {
                int descriptor = (int) open.invokeExact(arena.allocateFrom(file.getPath()), READ_ONLY);
                if (descriptor >= 0) {
                    int error = (int) advise.invokeExact(descriptor, 0L, 0L, DONT_NEED);
                    if ((int) close.invokeExact(descriptor) != 0 || error != 0) {
                        throw new IOException(file + ": error " + error);
                    }
                }
            }
        } catch (Throwable failed) {
            throw new IllegalStateException("the page cache cannot be dropped", failed);
        }
    }

    /** Throws if an eviction has failed. */
    @Override
    public void close() {
        timer.close();
        if (task.state() == Future.State.FAILED) {
            throw new IllegalStateException(task.exceptionNow());
        }
    }
}
