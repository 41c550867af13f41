// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.patch;

import static io.meridian.simulation.patch.Bytecode.atEntry;
import static io.meridian.simulation.patch.Bytecode.atReturn;
import static io.meridian.simulation.patch.Bytecode.hook;
import static io.meridian.simulation.patch.Bytecode.ifSimulated;
import static io.meridian.simulation.patch.Bytecode.replacingCalls;
import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_Enum;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_long;
import static java.lang.constant.ConstantDescs.MTD_void;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The changes to the classes of {@code java.base}, apart from the redirected clocks. They depend on its internals. */
final class JdkChanges {
    private static final ClassDesc THREAD = ClassDesc.of("java.lang.Thread");
    private static final ClassDesc DESCRIPTOR = ClassDesc.of("java.io.FileDescriptor");
    private static final ClassDesc CHANNEL = ClassDesc.of("sun.nio.ch.FileChannelImpl");
    private static final ClassDesc OPENED = ClassDesc.of("io.meridian.simulation.hooks.FileHandler$Opened");
    private static final String FILE = OPENED.descriptorString();
    private static final String PATH = "Ljava/nio/file/Path;";
    private static final String BUFFER = "Ljava/nio/ByteBuffer;";
    private static final MethodTypeDesc STAND_IN_OF = MethodTypeDesc.of(THREAD, THREAD);

    /** By class, and then by the method's name and the start of its descriptor. */
    private final Map<String, Map<String, CodeTransform>> methods = new TreeMap<>();

    private final Map<String, Consumer<ClassBuilder>> members = new TreeMap<>();

    JdkChanges() {
        standIns();
        virtualThreads();
        pools();
        hashes();
        randomness();
        sockets();
        openingFiles();
        writingFiles();
        directories();
    }

    Set<String> classes() {
        Set<String> all = new TreeSet<>(methods.keySet());
        all.addAll(members.keySet());
        return all;
    }

    Map<String, CodeTransform> methodsOf(String className) {
        return methods.getOrDefault(className, Map.of());
    }

    Consumer<ClassBuilder> newMembersOf(String className) {
        return members.getOrDefault(className, _ -> {});
    }

    private void change(String className, String method, CodeTransform transform) {
        methods.computeIfAbsent(className, _ -> new TreeMap<>()).put(method, transform);
    }

    /** Starting a platform thread starts a virtual one, to which the platform thread's methods delegate. */
    private void standIns() {
        members.put(
                "java/lang/Thread",
                type -> type.withField("standIn", THREAD, 0)
                        .withMethodBody("standInOf", STAND_IN_OF, ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC, code -> {
                            Label itself = code.newLabel();
                            code.aload(0).ifnull(itself);
                            standIn(code).ifnull(itself);
                            standIn(code)
                                    .areturn()
                                    .labelBinding(itself)
                                    .aload(0)
                                    .areturn();
                        })
                        .withMethodBody("startEither", MTD_void, 0, code -> {
                            Label first = code.newLabel();
                            Label done = code.newLabel();
                            // The stand-in throws, because it has been started.
                            standIn(code).ifnull(first);
                            standIn(code)
                                    .invokevirtual(THREAD, "start", MTD_void)
                                    .labelBinding(first);
                            hook(code.aload(0).dup(), "startStandIn", STAND_IN_OF.descriptorString());
                            standIn(code.putfield(THREAD, "standIn", THREAD)).ifnonnull(done);
                            code.aload(0).invokevirtual(THREAD, "start0", MTD_void);
                            code.labelBinding(done).return_();
                        }));
        CodeTransform start = replacingCalls("start0", code -> code.invokevirtual(THREAD, "startEither", MTD_void));
        change("java/lang/Thread", "start()", start);
        change("java/lang/Thread", "start(Ljdk/internal/vm/ThreadContainer;)", start);
        List.of(
                        "interrupt()V",
                        "isInterrupted()Z",
                        "join(J)V",
                        "alive()Z",
                        "threadState()Ljava/lang/Thread$State;",
                        "asyncGetStackTrace()[Ljava/lang/StackTraceElement;")
                .forEach(method -> change("java/lang/Thread", method, delegatingToStandIn(method)));
        change(
                "java/util/concurrent/locks/LockSupport",
                "unpark(",
                atEntry(code -> code.aload(0)
                        .invokestatic(THREAD, "standInOf", STAND_IN_OF)
                        .astore(0)));
    }

    private static CodeBuilder standIn(CodeBuilder code) {
        return code.aload(0).getfield(THREAD, "standIn", THREAD);
    }

    private static CodeTransform delegatingToStandIn(String method) {
        int open = method.indexOf('(');
        MethodTypeDesc type = MethodTypeDesc.ofDescriptor(method.substring(open));
        return atEntry(code -> {
            Label real = code.newLabel();
            standIn(code).ifnull(real);
            standIn(code);
            for (int i = 0; i < type.parameterCount(); i++) {
                code.loadLocal(TypeKind.from(type.parameterType(i)), code.parameterSlot(i));
            }
            code.invokevirtual(THREAD, method.substring(0, open), type)
                    .return_(TypeKind.from(type.returnType()))
                    .labelBinding(real);
        });
    }

    private void virtualThreads() {
        String type = "java/lang/VirtualThread";
        change(type, "<init>(", (code, element) -> {
            if (element instanceof FieldInstruction field
                    && field.opcode() == Opcode.PUTFIELD
                    && field.name().equalsString("scheduler")) {
                hook(code.pop().aload(0), "schedulerFor", "(Ljava/lang/Thread;)Ljava/util/concurrent/Executor;");
            }
            code.with(element);
        });
        change(type, "schedule(", atEntry(code -> {
            hook(
                    code.aload(1).lload(2).aload(4),
                    "scheduleTimeout",
                    "(Ljava/lang/Runnable;JLjava/util/concurrent/TimeUnit;)Ljava/util/concurrent/Future;");
            code.areturn();
        }));
        // The carrier does the work of the JDK's unblocker thread.
        change(type, "unblockVirtualThreads(", atEntry(CodeBuilder::return_));
        change(type, "parkOnCarrierThread(", escaping("a thread blocks while it is pinned to the carrier"));
        // Its id depends on earlier scenarios.
        change(type, "hashCode(", atEntry(code -> code.iconst_1().ireturn()));
    }

    private static CodeTransform escaping(String what) {
        return ifSimulated(code -> {
            hook(code.ldc(what), "escaped", "(Ljava/lang/String;)V");
            code.aconst_null().athrow();
        });
    }

    /** The common pool's threads park in the JVM, and all processes would share them. */
    private void pools() {
        // The executor knows the platform thread that it has started, and not the stand-in.
        change(
                "java/util/concurrent/ThreadPerTaskExecutor$TaskRunner",
                "run(",
                replacingCalls("currentThread", code -> hook(code, "currentThread", "()Ljava/lang/Thread;")));
        // This registry serves thread dumps. With equal identity hashes, each new pool would scan all earlier ones.
        change(
                "jdk/internal/vm/ThreadContainers",
                "registerContainer(",
                atEntry(code -> code.aload(0).areturn()));
        // Its cleaning action would keep a killed process reachable, and so the whole scenario.
        change(
                "java/util/concurrent/Executors$AutoShutdownDelegatedExecutorService",
                "<init>(",
                replacingCalls(
                        "register",
                        code -> hook(code.pop2().pop(), "noCleanup", "()Ljava/lang/ref/Cleaner$Cleanable;")));
        String task = "Ljava/util/concurrent/ForkJoinTask;";
        change("java/util/concurrent/ForkJoinPool", "poolSubmit(", ifSimulated(code -> {
            hook(code.aload(2), "fork", "(" + task + ")" + task);
            code.areturn();
        }));
        change("java/util/concurrent/CompletableFuture", "arrangeTimeout(", ifSimulated(code -> {
            hook(
                    code.aload(0).lload(1).aload(3),
                    "timeOut",
                    "(Ljava/util/concurrent/CompletableFuture;JLjava/lang/Runnable;)V");
            code.return_();
        }));
        String delayed = "java/util/concurrent/CompletableFuture$DelayedExecutor";
        change(delayed, "execute(", ifSimulated(code -> {
            ClassDesc owner = ClassDesc.ofInternalName(delayed);
            code.aload(0).getfield(owner, "nanoDelay", CD_long);
            code.aload(0).getfield(owner, "executor", ClassDesc.of("java.util.concurrent.Executor"));
            hook(code.aload(1), "executeAfter", "(JLjava/util/concurrent/Executor;Ljava/lang/Runnable;)V");
            code.return_();
        }));
    }

    /** The JVM gives all objects the same identity hash. That would make large tables of classes and enums slow. */
    private void hashes() {
        // These hashes initialize that class so early in the boot that its field stays null.
        change("jdk/internal/util/ArraysSupport", "utf16hashCode(", (code, element) -> {
            if (element instanceof FieldInstruction field && field.name().equalsString("JLA")) {
                code.invokestatic(
                        ClassDesc.of("jdk.internal.access.SharedSecrets"),
                        "getJavaLangAccess",
                        MethodTypeDesc.of(field.typeSymbol()));
            } else {
                code.with(element);
            }
        });
        MethodTypeDesc hashCode = MethodTypeDesc.of(CD_int);
        MethodTypeDesc name = MethodTypeDesc.of(CD_String);
        members.put(
                "java/lang/Class",
                type -> type.withMethodBody("hashCode", hashCode, ClassFile.ACC_PUBLIC, code -> {
                    Label named = code.newLabel();
                    // The name of a hidden class has its address.
                    code.aload(0)
                            .invokevirtual(CD_Class, "isHidden", MethodTypeDesc.ofDescriptor("()Z"))
                            .ifeq(named);
                    code.iconst_1().ireturn().labelBinding(named);
                    code.aload(0).invokevirtual(CD_Class, "getName", name);
                    code.invokevirtual(CD_String, "hashCode", hashCode).ireturn();
                }));
        change(
                "java/lang/Enum",
                "hashCode(",
                atEntry(code -> code.aload(0)
                        .invokevirtual(CD_Enum, "name", name)
                        .invokevirtual(CD_String, "hashCode", hashCode)
                        .ireturn()));
        // The salt of Set.of and Map.of.
        change("java/util/ImmutableCollections", "<clinit>(", replacingCalls("nanoTime", code -> code.ldc(4711L)));
    }

    private void randomness() {
        CodeTransform randomLong = ifSimulated(code -> {
            hook(code, "randomLong", "()J");
            code.lreturn();
        });
        change("java/util/concurrent/ThreadLocalRandom", "nextSeed(", randomLong);
        change("java/util/Random", "seedUniquifier(", randomLong);
        change(
                "java/util/SplittableRandom",
                "<init>()",
                replacingCalls(
                        "getAndAdd", code -> hook(code, "nextSeed", "(Ljava/util/concurrent/atomic/AtomicLong;J)J")));
        change("java/lang/Math", "random(", ifSimulated(code -> {
            hook(code, "randomDouble", "()D");
            code.dreturn();
        }));
        change("java/security/SecureRandom", "nextBytes([B)", ifSimulated(code -> {
            hook(code.aload(1), "randomBytes", "([B)V");
            code.return_();
        }));
        change("java/time/Clock", "currentInstant(", ifSimulated(code -> {
            hook(code, "currentInstant", "()Ljava/time/Instant;");
            code.areturn();
        }));
    }

    private void sockets() {
        change("java/nio/channels/spi/SelectorProvider", "provider(", ifSimulated(code -> {
            hook(code, "selectorProvider", "()Ljava/nio/channels/spi/SelectorProvider;");
            code.areturn();
        }));
        CodeTransform realSocket = escaping("simulated code opens a real socket");
        change("sun/nio/ch/Net", "socket(Ljava/net/ProtocolFamily;Z)", realSocket);
        change("sun/nio/ch/Net", "serverSocket(Ljava/net/ProtocolFamily;)", realSocket);
        change("sun/nio/ch/UnixDomainSockets", "socket()", realSocket);
        change("java/net/InetAddress", "getLocalHost(", ifSimulated(code -> {
            ClassDesc address = ClassDesc.of("java.net.InetAddress");
            code.invokestatic(address, "getLoopbackAddress", MethodTypeDesc.of(address))
                    .areturn();
        }));
        change("java/net/InetAddress", "getAddressesFromNameService(", escaping("simulated code looks up a host name"));
    }

    /** A descriptor's new field refers to the simulator's state of the file. */
    private void openingFiles() {
        members.put("java/io/FileDescriptor", type -> type.withField("simulated", OPENED, ClassFile.ACC_PUBLIC));
        String opened = "(Ljava/lang/String;Ljava/io/FileDescriptor;Ljava/io/Closeable;ZZ)" + FILE;
        change("sun/nio/ch/FileChannelImpl", "open(", atReturn(code -> {
            // The channel of a stream shares the stream's descriptor.
            Label known = code.newLabel();
            int channel = code.allocateLocal(TypeKind.REFERENCE);
            code.astore(channel).aload(6).ifnonnull(known);
            hook(code.aload(0).aload(1).aload(0).aload(channel).iload(3).iload(4), "opened", opened);
            code.putfield(DESCRIPTOR, "simulated", OPENED).labelBinding(known).aload(channel);
        }));
        for (String stream : List.of("FileInputStream", "FileOutputStream", "RandomAccessFile")) {
            ClassDesc owner = ClassDesc.of("java.io." + stream);
            change("java/io/" + stream, "open(", atReturn(code -> {
                code.aload(0).getfield(owner, "fd", DESCRIPTOR).dup().aload(1).swap();
                code.aload(0)
                        .loadConstant(stream.equals("FileOutputStream") ? 1 : 0)
                        .iconst_0();
                hook(code, "opened", opened);
                code.putfield(DESCRIPTOR, "simulated", OPENED);
            }));
        }
    }

    private static CodeBuilder fileOf(CodeBuilder code, ClassDesc owner) {
        return code.aload(0).getfield(owner, "fd", DESCRIPTOR).getfield(DESCRIPTOR, "simulated", OPENED);
    }

    private void writingFiles() {
        String channel = "sun/nio/ch/FileChannelImpl";
        String relative = "(" + FILE + "Ljava/nio/channels/FileChannel;";
        change(
                channel,
                "write(" + BUFFER + ")",
                atEntry(code ->
                        hook(fileOf(code, CHANNEL).aload(0).aload(1), "beforeWrite", relative + BUFFER + ")V")));
        change(
                channel,
                "write([",
                atEntry(code ->
                        hook(fileOf(code, CHANNEL).aload(0).aload(1), "beforeWrite", relative + "[" + BUFFER + ")V")));
        change(
                channel,
                "write(" + BUFFER + "J)",
                atEntry(code ->
                        hook(fileOf(code, CHANNEL).aload(1).lload(2), "beforeWrite", "(" + FILE + BUFFER + "J)V")));
        change(channel, "truncate(", atEntry(code -> hook(fileOf(code, CHANNEL), "beforeTruncate", "(" + FILE + ")V")));
        change(channel, "force(", ifSimulated(code -> {
            code.aload(0).invokevirtual(CHANNEL, "ensureOpen", MTD_void);
            hook(fileOf(code, CHANNEL), "sync", "(" + FILE + ")V");
            code.return_();
        }));
        change("java/io/FileDescriptor", "sync(", ifSimulated(code -> {
            hook(code.aload(0).getfield(DESCRIPTOR, "simulated", OPENED), "sync", "(" + FILE + ")V");
            code.return_();
        }));
        ClassDesc stream = ClassDesc.of("java.io.FileOutputStream");
        Map.<String, UnaryOperator<CodeBuilder>>of(
                        "write(I)", CodeBuilder::iconst_1,
                        "write([B)", code -> code.aload(1).arraylength(),
                        "write([BII)", code -> code.iload(3))
                .forEach((method, length) -> change(
                        "java/io/FileOutputStream",
                        method,
                        atEntry(code -> hook(length.apply(fileOf(code, stream)), "beforeAppend", "(" + FILE + "I)V"))));
    }

    private static CodeTransform announcing(String hook, int... slots) {
        return atEntry(code -> {
            Arrays.stream(slots).forEach(code::aload);
            hook(code, hook, "(" + "Ljava/lang/Object;".repeat(slots.length) + ")V");
        });
    }

    private void directories() {
        String provider = "sun/nio/fs/UnixFileSystemProvider";
        // The numbers are the slots of the paths.
        change(provider, "copy(" + PATH, announcing("beforeCreation", 2));
        change(provider, "createLink(" + PATH, announcing("beforeCreation", 1));
        change(provider, "createDirectory(" + PATH, announcing("beforeCreation", 1));
        change(provider, "move(" + PATH, announcing("beforeRename", 1, 2));
        change(provider, "implDelete(" + PATH, announcing("beforeDeletion", 1));
        change("java/io/File", "mkdir(", announcing("beforeCreation", 0));
        change("java/io/File", "renameTo(", announcing("beforeRename", 0, 1));
        change("java/io/File", "delete(", announcing("beforeDeletion", 0));
        String entries = "Ljava/nio/file/DirectoryStream;";
        change(provider, "newDirectoryStream(", atReturn(code -> hook(code, "sorted", "(" + entries + ")" + entries)));
        change(
                "java/io/File",
                "normalizedList(",
                atReturn(code -> hook(code, "sorted", "([Ljava/lang/String;)[Ljava/lang/String;")));
    }
}
