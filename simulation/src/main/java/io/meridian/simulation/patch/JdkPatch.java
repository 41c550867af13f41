// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.patch;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Writes the folder for {@code --patch-module java.base}, from the classes of the running JDK. */
public final class JdkPatch {
    static final int RELEASE = 25;

    private static final List<String> HOOK_CLASSES = List.of(
            "Hooks",
            "Hooks$Handlers",
            "Hooks$Observer",
            "Hooks$Listing",
            "ThreadHandler",
            "FileHandler",
            "FileHandler$Opened");

    /** The classes whose clock readings can affect a node. Class loading has others, in a JVM's first scenario. */
    private static final Pattern READS_CLOCKS =
            Pattern.compile("java/(lang/ref/|time/|util/concurrent/|util/[^/]*$|net/InetAddress).*");

    private final JdkChanges changes = new JdkChanges();

    private JdkPatch() {}

    /** Run by the build, with the folder as its argument. */
    public static void main(String[] arguments) throws IOException {
        var _ = ensureIn(Path.of(arguments[0]));
    }

    /** Returns the patch for this JDK and this version of the hooks, and generates it if the folder lacks it. */
    public static Path ensureIn(Path folder) throws IOException {
        if (Runtime.version().feature() != RELEASE) {
            throw new UnknownJdkException("it is not release " + RELEASE);
        }
        Path patch = folder.resolve(version());
        if (!Files.isDirectory(patch)) {
            Path partial = Files.createTempDirectory(Files.createDirectories(folder), "partial");
            new JdkPatch().write(FileSystems.getFileSystem(URI.create("jrt:/")).getPath("/modules/java.base"), partial);
            try {
                Files.move(partial, patch, StandardCopyOption.ATOMIC_MOVE);
            } catch (FileSystemException lostRace) {
                if (!Files.isDirectory(patch)) {
                    throw lostRace;
                }
            }
        }
        return patch;
    }

    private static String version() throws IOException {
        CRC32C sum = new CRC32C();
        sum.update(System.getProperty("java.home").getBytes(StandardCharsets.UTF_8));
        for (String name : HOOK_CLASSES) {
            sum.update(ownClass("hooks/" + name));
        }
        for (String name : List.of("JdkPatch", "JdkChanges", "Redirects", "Bytecode")) {
            sum.update(ownClass("patch/" + name));
        }
        return Runtime.version() + "-" + Long.toHexString(sum.getValue());
    }

    private static byte[] ownClass(String name) throws IOException {
        try (InputStream in = JdkPatch.class.getResourceAsStream("/io/meridian/simulation/" + name + ".class")) {
            return Objects.requireNonNull(in, name).readAllBytes();
        }
    }

    /** Patches the classes of a {@code java.base} folder; throws if they are not as expected. */
    static void generate(Path javaBase, Path out) throws IOException {
        new JdkPatch().write(javaBase, out);
    }

    private void write(Path javaBase, Path out) throws IOException {
        Set<String> missing = changes.classes();
        try (Stream<Path> files = Files.walk(javaBase)) {
            for (Path file :
                    files.filter(one -> one.toString().endsWith(".class")).toList()) {
                String name = javaBase.relativize(file).toString().replaceFirst("\\.class$", "");
                boolean isChanged = missing.remove(name);
                if (isChanged || READS_CLOCKS.matcher(name).matches()) {
                    ClassModel model = Bytecode.CLASS_FILES.parse(file);
                    if (isChanged || Redirects.FOR_THE_JDK.appliesTo(model)) {
                        save(out, name, patched(name, model));
                    }
                }
            }
        }
        if (!missing.isEmpty()) {
            throw new UnknownJdkException("it lacks the classes " + missing);
        }
        for (String name : HOOK_CLASSES) {
            save(out, "io/meridian/simulation/hooks/" + name, ownClass("hooks/" + name));
        }
    }

    private byte[] patched(String name, ClassModel model) {
        Map<String, CodeTransform> methods = changes.methodsOf(name);
        for (String start : methods.keySet()) {
            if (model.methods().stream()
                            .filter(method -> matches(method, start))
                            .count()
                    != 1) {
                throw new UnknownJdkException(name + " does not have exactly one method " + start);
            }
        }
        // The clocks come last, so that a change can replace a call of one.
        ClassTransform code = Bytecode.transformingMethods(method -> Stream.concat(
                        methods.keySet().stream()
                                .filter(start -> matches(method, start))
                                .map(methods::get),
                        Stream.of(Redirects.FOR_THE_JDK))
                .toList());
        return Bytecode.CLASS_FILES.transformClass(model, Bytecode.adding(code, changes.newMembersOf(name)));
    }

    private static boolean matches(MethodModel method, String start) {
        return method.code().isPresent()
                && (method.flags().flagsMask() & ClassFile.ACC_BRIDGE) == 0
                && (method.methodName().stringValue() + method.methodType().stringValue()).startsWith(start);
    }

    private static void save(Path out, String name, byte[] bytes) throws IOException {
        Path file = out.resolve(name + ".class");
        Files.createDirectories(file.getParent());
        Files.write(file, bytes);
    }
}
