// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.patch;

import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** The transformations that the JDK's patch and the class loader share. */
final class Bytecode {
    static final ClassDesc HOOKS = ClassDesc.of("io.meridian.simulation.hooks.Hooks");

    /** Stack maps would need the class hierarchy, so the classes have none, and are loaded without verification. */
    static final ClassFile CLASS_FILES = ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS);

    /** The JVM always verifies a class that is redefined. */
    static final ClassFile VERIFIABLE_FILES = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(
            ClassHierarchyResolver.ofResourceParsing(ClassLoader.getSystemClassLoader())
                    .cached()));

    private Bytecode() {}

    /**
     * Applies each method's transforms in order. All must be done in one pass: without stack maps, the result's
     * branches could not be read back.
     */
    static ClassTransform transformingMethods(Function<MethodModel, List<CodeTransform>> transforms) {
        return (type, element) -> {
            List<CodeTransform> all = element instanceof MethodModel method ? transforms.apply(method) : List.of();
            if (element instanceof MethodModel method && !all.isEmpty()) {

                type.transformMethod(method, (changed, part) -> {
                    // A redefinition may add or remove a lambda only if its method is final.
                    if (part instanceof AccessFlags flags
                            && method.methodName().stringValue().startsWith("lambda$")
                            && !flags.has(AccessFlag.STATIC)) {
                        changed.withFlags(flags.flagsMask() | ClassFile.ACC_FINAL);
                    } else if (part instanceof CodeModel code) {
                        changed.transformCode(
                                code,
                                all.stream().reduce(CodeTransform::andThen).orElseThrow());
                    } else {
                        changed.with(part);
                    }
                });
            } else {
                type.with(element);
            }
        };
    }

    /** Adds members to a class after the others have been transformed. */
    static ClassTransform adding(ClassTransform others, Consumer<ClassBuilder> members) {
        return new ClassTransform() {
            @Override
            public void accept(ClassBuilder type, ClassElement element) {
                others.accept(type, element);
            }

            @Override
            public void atEnd(ClassBuilder type) {
                members.accept(type);
            }
        };
    }

    static boolean isInitializer(MethodModel method) {
        return method.methodName().equalsString("<clinit>");
    }

    static void hook(CodeBuilder code, String name, String descriptor) {
        code.invokestatic(HOOKS, name, MethodTypeDesc.ofDescriptor(descriptor));
    }

    static CodeTransform atEntry(Consumer<CodeBuilder> inserted) {
        return new CodeTransform() {
            @Override
            public void atStart(CodeBuilder code) {
                inserted.accept(code);
            }

            @Override
            public void accept(CodeBuilder code, CodeElement element) {
                code.with(element);
            }
        };
    }

    /** Inserts code before each return, with the result on the stack. */
    static CodeTransform atReturn(Consumer<CodeBuilder> inserted) {
        return (code, element) -> {
            if (element instanceof ReturnInstruction) {
                inserted.accept(code);
            }
            code.with(element);
        };
    }

    /** Gives simulated threads other code, which must return or throw. */
    static CodeTransform ifSimulated(Consumer<CodeBuilder> instead) {
        return atEntry(code -> {
            Label real = code.newLabel();
            hook(code, "isSimulated", "()Z");
            code.ifeq(real);
            instead.accept(code);
            code.labelBinding(real);
        });
    }

    /** Replaces the calls of methods with this name. */
    static CodeTransform replacingCalls(String name, Consumer<CodeBuilder> instead) {
        return (code, element) -> {
            if (element instanceof InvokeInstruction call && call.name().equalsString(name)) {
                instead.accept(code);
            } else {
                code.with(element);
            }
        };
    }
}
