// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.patch;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jacoco.core.data.ExecutionDataStore;
import org.jacoco.core.data.ExecutionDataWriter;
import org.jacoco.core.instr.Instrumenter;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Records with JaCoCo which branches a worker takes, if a system property names a folder for that. */
public final class Reach {
    public static final String FOLDER_PROPERTY = "simulation.reach";

    /** The packages that are measured, by their modules. */
    public static final Map<String, String> MODULES = Map.of(
            "raft-store", "io/meridian/store/", "geo-router", "io/meridian/router/", "control", "io/meridian/control/");

    private static final @Nullable String FOLDER = System.getProperty(FOLDER_PROPERTY);
    private static final ExecutionDataStore TAKEN = new ExecutionDataStore();

    private Reach() {}

    static byte[] instrument(String className, byte[] bytes) throws IOException {
        return FOLDER != null && MODULES.values().stream().anyMatch(className::startsWith)
                ? new Instrumenter(Reach::loadProbes).instrument(bytes, className)
                : bytes;
    }

    /** Returns the stack size that its code needs. */
    private static int loadProbes(long classId, String className, int count, MethodVisitor code) {
        code.visitLdcInsn(classId);
        code.visitLdcInsn(className);
        code.visitLdcInsn(count);
        code.visitMethodInsn(
                Opcodes.INVOKESTATIC,
                Reach.class.getName().replace('.', '/'),
                "probes",
                "(JLjava/lang/String;I)[Z",
                false);
        return 4;
    }

    /** Instrumented classes call this. */
    public static synchronized boolean[] probes(long classId, String className, int count) {
        return TAKEN.get(classId, className, count).getProbes();
    }

    /** Replaces this JVM's file in the folder. */
    public static synchronized void save() throws IOException {
        if (FOLDER != null) {
            Path file = Path.of(FOLDER, ProcessHandle.current().pid() + ".exec");
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
                TAKEN.accept(new ExecutionDataWriter(out));
            }
        }
    }
}
