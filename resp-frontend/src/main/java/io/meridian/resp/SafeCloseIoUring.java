// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.util.concurrent.ThreadAwareExecutor;
import io.netty.util.internal.CleanableDirectBuffer;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Creates io_uring handlers that never free the eight bytes into which the kernel reads their wake-ups.
 *
 * <p>Netty 4.2.21 frees them right after it has closed the ring (IoUringIoHandler.completeRingClose). The kernel tears
 * a ring down asynchronously, so it may still complete that read. This corrupts the native heap, and crashes the JVM.
 */
record SafeCloseIoUring(IoHandlerFactory rings) implements IoHandlerFactory {
    @Override
    public IoHandler newHandler(ThreadAwareExecutor executor) {
        try {
            Field wakeups = IoUringIoHandler.class.getDeclaredField("eventfdReadBufCleanable");
            wakeups.setAccessible(true);
            IoHandler handler = rings.newHandler(executor);
            wakeups.set(
                    handler,
                    new NeverFreed(((CleanableDirectBuffer) Objects.requireNonNull(wakeups.get(handler))).buffer()));
            return handler;
        } catch (ReflectiveOperationException changed) {
            throw new IllegalStateException("this version of Netty has another io_uring handler", changed);
        }
    }

    @Override
    public boolean isChangingThreadSupported() {
        return rings.isChangingThreadSupported();
    }

    private record NeverFreed(ByteBuffer buffer) implements CleanableDirectBuffer {
        @Override
        public void clean() {}
    }
}
