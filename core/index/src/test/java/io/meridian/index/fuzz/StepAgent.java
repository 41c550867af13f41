// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/**
 * A Java agent that counts each call and each iteration of a loop in {@link Steps}, which unlike time is repeatable.
 */
public final class StepAgent implements ClassFileTransformer {
    /** Meridian, and the parts of the JDK that can take quadratic time without allocating. */
    private static final List<String> COUNTED = List.of(
            "io/meridian/",
            "java/lang/ConditionalSpecialCasing",
            "java/math/",
            "java/util/regex/",
            "jdk/internal/icu/",
            "sun/text/");

    private static final String STEPS = Steps.class.getName().replace('.', '/');

    private final ClassFile files = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(
            ClassHierarchyResolver.ofResourceParsing(ClassLoader.getSystemClassLoader())
                    .cached()));

    private StepAgent() {}

    /** Writes the agent's jar into a folder, and returns the JVM option that loads it. */
    static String optionWithJarIn(Path folder) throws IOException {
        Path jar = folder.resolve("steps.jar");
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.putValue("Premain-Class", StepAgent.class.getName());
        main.putValue("Boot-Class-Path", "steps.jar");
        main.putValue("Can-Retransform-Classes", "true");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream steps = Objects.requireNonNull(Steps.class.getResourceAsStream("Steps.class"))) {
            out.putNextEntry(new JarEntry(STEPS + ".class"));
            steps.transferTo(out);
        }
        return "-javaagent:" + jar;
    }

    public static void premain(@Nullable String options, Instrumentation jvm) throws UnmodifiableClassException {
        jvm.addTransformer(new StepAgent(), true);
        for (Class<?> loaded : jvm.getAllLoadedClasses()) {
            if (jvm.isModifiableClass(loaded) && isCounted(loaded.getName().replace('.', '/'))) {
                jvm.retransformClasses(loaded);
            }
        }
    }

    private static boolean isCounted(String name) {
        for (String start : COUNTED) {
            if (name.startsWith(start)) {
                return !name.startsWith("io/meridian/index/fuzz/");
            }
        }
        return false;
    }

    @Override
    public byte @Nullable [] transform(
            @Nullable ClassLoader loader,
            @Nullable String name,
            @Nullable Class<?> redefined,
            @Nullable ProtectionDomain domain,
            byte[] file) {
        return name == null || !isCounted(name)
                ? null
                : files.transformClass(
                        files.parse(file),
                        ClassTransform.transformingMethodBodies(CodeTransform.ofStateful(Counting::new)));
    }

    /** Adds a step at a method's start, and before each backward branch. */
    private static final class Counting implements CodeTransform {
        private final Set<Label> passed = new HashSet<>();

        @Override
        public void atStart(CodeBuilder code) {
            addStep(code);
        }

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            if (element instanceof LabelTarget target) {
                passed.add(target.label());
            } else if (element instanceof BranchInstruction branch && passed.contains(branch.target())) {
                addStep(code);
            }
            code.with(element);
        }

        private static void addStep(CodeBuilder code) {
            code.invokestatic(ClassDesc.ofInternalName(STEPS), "step", ConstantDescs.MTD_void);
        }
    }
}
