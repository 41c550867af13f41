// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Counters of another local JVM. */
final class NodeCounts implements AutoCloseable {
    private static final String WAITS = "voluntary_ctxt_switches:";

    private final long pid;
    private final JMXConnector connector;
    private final ThreadMXBean threads;

    // The address comes from a process that the test has started.
    @SuppressWarnings("BanJNDI")
    NodeCounts(long pid) throws IOException, AttachNotSupportedException {
        this.pid = pid;
        VirtualMachine machine = VirtualMachine.attach(Long.toString(pid));
        try {
            connector = JMXConnectorFactory.connect(new JMXServiceURL(machine.startLocalManagementAgent()));
        } finally {
            machine.detach();
        }
        threads = ManagementFactory.getPlatformMXBean(connector.getMBeanServerConnection(), ThreadMXBean.class);
    }

    long allocatedBytes() {
        return threads.getTotalThreadAllocatedBytes();
    }

    /**
     * How often each running thread has waited, by its id. Each hand-off to an idle thread ends one wait. The clients'
     * event loops are left out, because their waits depend on how promptly the client runs.
     */
    Map<String, Long> waits() throws IOException {
        Map<String, Long> waits = new HashMap<>();
        try (DirectoryStream<Path> tasks = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
            for (Path task : tasks) {
                try {
                    List<String> status = Files.readAllLines(task.resolve("status"));
                    if (status.stream().anyMatch(line -> line.startsWith("Name:\tclient-"))) {
                        continue;
                    }
                    status.stream()
                            .filter(line -> line.startsWith(WAITS))
                            .forEach(line -> waits.put(
                                    task.toString(),
                                    Long.valueOf(line.substring(WAITS.length()).strip())));
                } catch (IOException _) {
                    // The thread has exited.
                }
            }
        }
        return waits;
    }

    @Override
    public void close() throws IOException {
        connector.close();
    }
}
