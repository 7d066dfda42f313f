package io.concordat.platform.internal;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Asks the operating system how many more files and sockets this process may open. */
final class FreeDescriptors {
    private FreeDescriptors() {}

    /** {@link Long#MAX_VALUE} if there is no limit, or this JVM cannot tell. */
    static long count() {
        if (ModuleLayer.boot().findModule("jdk.management").isEmpty()
                || !(ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system)) {
            return Long.MAX_VALUE;
        }
        long limit = system.getMaxFileDescriptorCount();
        if (limit < 0) {
            return Long.MAX_VALUE;
        }
        try {
            return Math.max(0, limit - system.getOpenFileDescriptorCount());
        } catch (InternalError cannotList) {
            // The JDK lists /proc/self/fd, which a sandbox may forbid. The ports must still serve there.
            return limit / 2;
        }
    }
}
