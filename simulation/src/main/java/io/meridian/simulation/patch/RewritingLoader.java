// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.patch;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Loads the class path with the simulator's hooks inserted. It is the main class of a worker's JVM. */
public final class RewritingLoader extends URLClassLoader {
    /** The packages that implement the hooks. */
    private static final Pattern UNCHANGED = Pattern.compile("io/meridian/simulation/(runtime|network|disk)/.*");

    private RewritingLoader(URL[] classPath) {
        super(classPath, ClassLoader.getPlatformClassLoader());
    }

    /** Runs the main class that the first argument names, with the other arguments. */
    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        List<URL> classPath = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            classPath.add(Path.of(entry).toUri().toURL());
        }
        RewritingLoader loader = new RewritingLoader(classPath.toArray(URL[]::new));
        Thread.currentThread().setContextClassLoader(loader);
        loader.loadClass(arguments[0]).getMethod("main", String[].class).invoke(null, (Object)
                Arrays.copyOfRange(arguments, 1, arguments.length));
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        String className = name.replace('.', '/');
        URL found = findResource(className + ".class");
        if (found == null) {
            throw new ClassNotFoundException(name);
        }
        try (InputStream in = found.openStream()) {
            byte[] bytes = in.readAllBytes();
            byte[] changed = UNCHANGED.matcher(className).matches() ? bytes : rewrite(className, bytes);
            return defineClass(name, changed, 0, changed.length);
        } catch (IOException failed) {
            throw new ClassNotFoundException(name, failed);
        }
    }

    private static byte[] rewrite(String className, byte[] original) {
        ClassModel model = Bytecode.CLASS_FILES.parse(original);
        List<Probe> probes = Probe.of(model);
        List<CodeTransform> everywhere = new ArrayList<>();
        if (Redirects.FOR_OTHERS.appliesTo(model)) {
            everywhere.add(Redirects.FOR_OTHERS);
        }
        if (ProcessStatics.areUsedBy(model)) {
            everywhere.add(ProcessStatics::redirect);
        }
        if (className.equals("io/netty/buffer/AbstractByteBufAllocator")) {
            everywhere.add(heapBuffers(model.thisClass().asSymbol()));
        }
        if (ProcessStatics.has(className)) {
            return ProcessStatics.relocate(model, everywhere);
        }
        if (everywhere.isEmpty() && probes.isEmpty() && model.methods().stream().noneMatch(Bytecode::isInitializer)) {
            return original;
        }
        return Bytecode.CLASS_FILES.transformClass(model, Bytecode.transformingMethods(method -> {
            List<CodeTransform> transforms = new ArrayList<>(everywhere);
            probes.stream()
                    .filter(probe -> probe.observes(method))
                    .forEach(probe -> transforms.add(probe.reporting(method)));
            if (Bytecode.isInitializer(method)) {
                transforms.add(new MarkedInitializer(className));
            }
            return transforms;
        }));
    }

    /** Nothing would free the direct buffers of a killed process. */
    private static CodeTransform heapBuffers(ClassDesc allocator) {
        return Bytecode.replacingCalls(
                "newDirectBuffer",
                code -> code.invokevirtual(
                        allocator, "newHeapBuffer", MethodTypeDesc.ofDescriptor("(II)Lio/netty/buffer/ByteBuf;")));
    }

    /**
     * Tells the scheduler while a static initializer runs. Only the JVM's first scenario runs it, so it must neither
     * affect that scenario nor depend on it.
     */
    private static final class MarkedInitializer implements CodeTransform {
        private final String className;
        private @Nullable Label start;

        MarkedInitializer(String className) {
            this.className = className;
        }

        @Override
        public void atStart(CodeBuilder code) {
            Bytecode.hook(code.ldc(className), "beginInitializer", "(Ljava/lang/String;)V");
            start = code.newBoundLabel();
        }

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            if (element instanceof ReturnInstruction) {
                Bytecode.hook(code, "endInitializer", "()V");
            }
            code.with(element);
        }

        @Override
        public void atEnd(CodeBuilder code) {
            Label handler = code.newBoundLabel();
            Bytecode.hook(code, "endInitializer", "()V");
            code.athrow().exceptionCatchAll(Objects.requireNonNull(start), handler, handler);
        }
    }
}
