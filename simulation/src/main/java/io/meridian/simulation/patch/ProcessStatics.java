// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.patch;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.MTD_void;

import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.FieldRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/**
 * Gives each simulated process its own copy of the static fields of some classes.
 *
 * <p>All nodes share their classes, so that they are compiled once. A static thread pool or registry would then connect
 * the nodes, outlive a crash, and make a scenario depend on the ones before it. The fields of the listed classes
 * therefore move into an array of the process, and each process runs the static initializer again. Primitive fields
 * stay where they are, so they must be constant.
 */
final class ProcessStatics {
    /** The scheduler reports a missing class when one node wakes another node's thread. */
    private static final List<String> CLASSES = List.of(
            "com/alipay/sofa/jraft/NodeManager",
            "com/alipay/sofa/jraft/rpc/RpcUtils",
            "com/alipay/sofa/jraft/storage/FileService",
            "com/alipay/sofa/jraft/util/ThreadPoolMetricRegistry",
            "com/alipay/sofa/jraft/util/ThreadPoolsFactory",
            "com/alipay/sofa/jraft/util/ThreadPoolsFactory$GlobalThreadPoolHolder",
            "com/alipay/sofa/jraft/util/ThreadPoolsFactory$InternalClosureExecutorHolder",
            "com/alipay/sofa/jraft/util/Utils$AppendEntriesThreadPoolHolder",
            "com/alipay/sofa/jraft/util/timer/DefaultRaftTimerFactory",
            "com/alipay/sofa/jraft/util/timer/HashedWheelTimer",
            "io/grpc/InternalChannelz",
            "io/grpc/internal/ManagedChannelOrphanWrapper",
            "io/grpc/internal/RetriableStream",
            "io/grpc/internal/SharedResourceHolder",
            "io/meridian/kafka/group/shard/ShardConfig",
            "io/meridian/store/lock/ReaderSlots",
            "io/meridian/store/timer/CoarseTimer",
            "io/meridian/store/transport/PeerRpcClient",
            "io/netty/channel/DefaultChannelId",
            "io/netty/util/concurrent/GlobalEventExecutor");

    private static final MethodTypeDesc STATICS = MethodTypeDesc.of(CD_Object.arrayType());
    private static final int ACCESSOR = ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC | ClassFile.ACC_SYNTHETIC;

    private ProcessStatics() {}

    static boolean has(String className) {
        return CLASSES.contains(className);
    }

    static boolean areUsedBy(ClassModel model) {
        for (PoolEntry entry : model.constantPool()) {
            if (entry instanceof FieldRefEntry field && has(field.owner().asInternalName())) {
                return true;
            }
        }
        return false;
    }

    /** Replaces an access to such a field with a call. */
    static void redirect(CodeBuilder code, CodeElement element) {
        if (!(element instanceof FieldInstruction field)
                || !has(field.owner().asInternalName())
                || (field.opcode() != Opcode.GETSTATIC && field.opcode() != Opcode.PUTSTATIC)) {
            code.with(element);
            return;
        }
        ClassDesc owner = field.owner().asSymbol();
        ClassDesc type = field.typeSymbol();
        String accessor = "$" + field.name().stringValue();
        if (type.isPrimitive()) {
            code.invokestatic(owner, "$statics", STATICS).pop().with(element);
        } else if (field.opcode() == Opcode.GETSTATIC) {
            code.invokestatic(owner, accessor, MethodTypeDesc.of(type));
        } else {
            code.invokestatic(owner, accessor, MethodTypeDesc.of(CD_void, type));
        }
    }

    /** Adds the accessors to a listed class, and turns its static initializer into a method. */
    static byte[] relocate(ClassModel model, List<CodeTransform> transforms) {
        ClassDesc owner = model.thisClass().asSymbol();
        List<FieldModel> moved = model.fields().stream()
                .filter(field -> isStatic(field) && !field.fieldTypeSymbol().isPrimitive())
                .toList();
        ClassTransform members = (type, element) -> {
            if (element instanceof MethodModel method && Bytecode.isInitializer(method)) {
                CodeTransform all = transforms.stream().reduce(CodeTransform.ACCEPT_ALL, CodeTransform::andThen);
                type.withMethod(
                        "$initialize",
                        MTD_void,
                        ACCESSOR,
                        renamed -> renamed.transformCode(method.code().orElseThrow(), all));
            } else if (element instanceof FieldModel field && isStatic(field)) {
                type.transformField(field, (changed, part) -> {
                    if (part instanceof AccessFlags flags) {
                        changed.withFlags(flags.flagsMask() & ~ClassFile.ACC_FINAL);
                    } else {
                        changed.with(part);
                    }
                });
            } else {
                Bytecode.transformingMethods(_ -> transforms).accept(type, element);
            }
        };
        return Bytecode.CLASS_FILES.transformClass(
                model, Bytecode.adding(members, type -> addAccessors(type, owner, moved)));
    }

    private static boolean isStatic(FieldModel field) {
        return (field.flags().flagsMask() & ClassFile.ACC_STATIC) != 0;
    }

    private static void addAccessors(ClassBuilder type, ClassDesc owner, List<FieldModel> fields) {
        String descriptor = owner.descriptorString();
        int number = CLASSES.indexOf(descriptor.substring(1, descriptor.length() - 1));
        // The last element says that the initializer has begun.
        int mark = fields.size();
        type.withMethodBody("$statics", STATICS, ACCESSOR, code -> {
            Label ready = code.newLabel();
            Bytecode.hook(code.loadConstant(number).loadConstant(mark + 1), "statics", "(II)[Ljava/lang/Object;");
            code.dup().loadConstant(mark).aaload().ifnonnull(ready);
            code.dup().loadConstant(mark).ldc("").aastore().invokestatic(owner, "$initialize", MTD_void);
            code.labelBinding(ready).areturn();
        });
        for (FieldModel field : fields) {
            int slot = fields.indexOf(field);
            ClassDesc fieldType = field.fieldTypeSymbol();
            String name = "$" + field.fieldName().stringValue();
            type.withMethodBody(
                    name,
                    MethodTypeDesc.of(fieldType),
                    ACCESSOR,
                    code -> code.invokestatic(owner, "$statics", STATICS)
                            .loadConstant(slot)
                            .aaload()
                            .checkcast(fieldType)
                            .areturn());
            type.withMethodBody(
                    name,
                    MethodTypeDesc.of(CD_void, fieldType),
                    ACCESSOR,
                    code -> code.invokestatic(owner, "$statics", STATICS)
                            .loadConstant(slot)
                            .aload(0)
                            .aastore()
                            .return_());
        }
    }
}
