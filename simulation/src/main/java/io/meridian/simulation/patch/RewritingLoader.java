// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.patch;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Loads the class path with the simulator's hooks inserted. It is the main class and the agent of a worker. */
public final class RewritingLoader extends URLClassLoader {
    /** The packages that implement the hooks. */
    private static final Pattern UNCHANGED = Pattern.compile("io/meridian/simulation/(runtime|network|disk)/.*");

    /** The packages that the worker shares with this loader. */
    private static final String SHARED = RewritingLoader.class.getPackageName() + ".";

    /** The methods after which another thread can go on. */
    private static final Set<String> HANDOVERS = Set.of(
            "unlock", "unlockRead", "unlockWrite", "execute", "complete", "countDown", "unpark", "compareAndSet");

    private static @Nullable Instrumentation instrumentation;

    /** The class files that take the place of those on the class path, by the classes' names. */
    private Map<String, Path> replacements = Map.of();

    /** The last version of each class that has been redefined, before it was rewritten. */
    private final Map<String, byte[]> redefined = new HashMap<>();

    private RewritingLoader(URL[] classPath) {
        super(classPath, ClassLoader.getPlatformClassLoader());
    }

    public static void premain(String options, Instrumentation given) {
        instrumentation = given;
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
        if (name.startsWith(SHARED)) {
            return Class.forName(name);
        }
        try {
            byte[] bytes = rewrite(name, read(name, replacements), Bytecode.CLASS_FILES);
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException failed) {
            throw new ClassNotFoundException(name, failed);
        }
    }

    private byte[] read(String name, Map<String, Path> replaced) throws IOException {
        Path file = replaced.get(name);
        URL found = file != null ? file.toUri().toURL() : findResource(name.replace('.', '/') + ".class");
        if (found == null) {
            throw new NoSuchFileException(name);
        }
        try (InputStream in = found.openStream()) {
            return in.readAllBytes();
        }
    }

    /**
     * Uses these class files from now on, and the class path for all other classes. That keeps the JVM warm from one
     * mutant to the next.
     *
     * @return false if a loaded class cannot be changed in that way, so that a new JVM is needed
     */
    public boolean replace(Map<String, Path> next) throws IOException {
        Set<String> names = new TreeSet<>(replacements.keySet());
        names.addAll(next.keySet());
        List<ClassDefinition> changed = new ArrayList<>();
        try {
            for (String name : names) {
                Class<?> loaded = findLoadedClass(name);
                if (loaded != null && !Objects.equals(replacements.get(name), next.get(name))) {
                    byte[] bytes = read(name, next);
                    byte[] old = read(name, replacements);
                    if (!initializerOf(bytes).equals(initializerOf(old))) {
                        return false;
                    }
                    byte[] whole = withMethodsOf(redefined.getOrDefault(name, old), bytes);
                    redefined.put(name, whole);
                    changed.add(new ClassDefinition(loaded, rewrite(name, whole, Bytecode.VERIFIABLE_FILES)));
                }
            }
            replacements = Map.copyOf(next);
            Objects.requireNonNull(instrumentation).redefineClasses(changed.toArray(ClassDefinition[]::new));
            return true;
        } catch (NoSuchFileException
                | ClassNotFoundException
                | UnmodifiableClassException
                | UnsupportedOperationException
                | LinkageError _) {
            return false;
        }
    }

    /**
     * Keeps the methods that a new version of a class lacks, because the JVM crashes some time after it has deleted a
     * lambda's. Nor can it make one static, or the reverse, so such a method gets a second name.
     */
    private static byte[] withMethodsOf(byte[] old, byte[] next) {
        Map<String, MethodModel> lacking = new LinkedHashMap<>();
        ClassFile.of().parse(old).methods().forEach(method -> lacking.put(signatureOf(method), method));
        String text = new String(next, StandardCharsets.ISO_8859_1);
        for (MethodModel method : ClassFile.of().parse(next).methods()) {
            String name = method.methodName().stringValue();
            if (lacking.getOrDefault(signatureOf(method), method).flags().flagsMask()
                    != method.flags().flagsMask()) {
                // A name in the constant pool follows its length.
                text = text.replace(
                        (char) name.length() + name, (char) name.length() + name.replace("lambda$", "Lambda$"));
            }
        }
        ClassModel renamed = ClassFile.of().parse(text.getBytes(StandardCharsets.ISO_8859_1));
        renamed.methods().forEach(method -> lacking.remove(signatureOf(method)));
        return Bytecode.VERIFIABLE_FILES.transformClass(
                renamed,
                ClassTransform.endHandler(type ->
                        lacking.values().forEach(method -> type.transformMethod(method, MethodTransform.ACCEPT_ALL))));
    }

    private static String signatureOf(MethodModel method) {
        return method.methodName().stringValue() + method.methodType().stringValue();
    }

    /** The instructions of a class's static initializer, which a redefinition does not run again. */
    private static List<String> initializerOf(byte[] bytes) {
        return Bytecode.CLASS_FILES.parse(bytes).methods().stream()
                .filter(Bytecode::isInitializer)
                .flatMap(method -> method.code().orElseThrow().elementStream())
                .filter(Instruction.class::isInstance)
                .map(element -> element instanceof ConstantInstruction constant
                        ? constant.constantValue().toString()
                        : element.toString().replaceFirst("bsm=.*", ""))
                .toList();
    }

    private static byte[] rewrite(String name, byte[] given, ClassFile files) throws IOException {
        String className = name.replace('.', '/');
        if (UNCHANGED.matcher(className).matches()) {
            return given;
        }
        byte[] original = Reach.instrument(className, given);
        ClassModel model = Bytecode.CLASS_FILES.parse(original);
        List<Probe> probes = Probe.of(model);
        List<Fallback> fallbacks = Fallback.of(model);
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
        boolean isProduct = className.startsWith("io/meridian/");
        if (isProduct) {
            everywhere.add(RewritingLoader::reportAssertion);
        }
        if (ProcessStatics.has(className)) {
            return ProcessStatics.relocate(model, everywhere);
        }
        if (everywhere.isEmpty() && probes.isEmpty() && model.methods().stream().noneMatch(Bytecode::isInitializer)) {
            return original;
        }
        ClassTransform members = Bytecode.transformingMethods(method -> {
            List<CodeTransform> transforms = new ArrayList<>(everywhere);
            probes.stream()
                    .filter(probe -> probe.observes(method))
                    .forEach(probe -> transforms.add(probe.reporting(method)));
            fallbacks.stream()
                    .filter(fallback -> fallback.isOf(method))
                    .forEach(fallback -> transforms.add(fallback.forcing(method)));
            if (isProduct && !className.startsWith("io/meridian/simulation/")) {
                transforms.add(withPreemptionPoints((className + method.methodName()).hashCode()));
            }
            if (Bytecode.isInitializer(method)) {
                transforms.add(new MarkedInitializer(className));
            }
            return transforms;
        });
        return files.transformClass(model, members);
    }

    private static void reportAssertion(CodeBuilder code, CodeElement element) {
        code.with(element);
        if (element instanceof InvokeInstruction call
                && call.name().equalsString("<init>")
                && call.owner().name().equalsString("java/lang/AssertionError")) {
            Bytecode.hook(code.dup(), "assertionFails", "(Ljava/lang/AssertionError;)V");
        }
    }

    private static CodeTransform withPreemptionPoints(int site) {
        return (code, element) -> {
            code.with(element);
            if ((element instanceof MonitorInstruction monitor && monitor.opcode() == Opcode.MONITOREXIT)
                    || (element instanceof InvokeInstruction call
                            && HANDOVERS.contains(call.name().stringValue()))) {
                Bytecode.hook(code.loadConstant(site), "preemptionPoint", "(I)V");
            }
        };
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
