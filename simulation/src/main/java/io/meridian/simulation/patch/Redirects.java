// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.patch;

import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.constantpool.LoadableConstantEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodHandleDesc;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Replaces calls of certain methods, and references to them, with calls of {@code Hooks}. */
final class Redirects implements CodeTransform {
    private static final Map<String, String> CLOCKS = Map.of(
            "java/lang/System.nanoTime()J", "nanoTime()J",
            "java/lang/System.currentTimeMillis()J", "currentTimeMillis()J");

    private static final String ADD_LISTENER = ".addNotificationListener(Ljavax/management/NotificationListener;"
            + "Ljavax/management/NotificationFilter;Ljava/lang/Object;)V";

    private static final Map<String, String> OUTSIDE_THE_JDK = Map.ofEntries(
            Map.entry("java/lang/Thread.currentThread()Ljava/lang/Thread;", "currentThread()Ljava/lang/Thread;"),
            Map.entry("java/lang/Thread.threadId()J", "threadId(Ljava/lang/Thread;)J"),
            Map.entry("java/lang/Thread.getId()J", "threadId(Ljava/lang/Thread;)J"),
            Map.entry("java/lang/Thread.onSpinWait()V", "onSpinWait()V"),
            Map.entry("java/lang/Thread.yield()V", "onSpinWait()V"),
            Map.entry("java/lang/Object.wait()V", "waitOn(Ljava/lang/Object;)V"),
            Map.entry("java/lang/Object.wait(J)V", "waitOn(Ljava/lang/Object;J)V"),
            Map.entry("java/lang/Object.wait(JI)V", "waitOn(Ljava/lang/Object;JI)V"),
            Map.entry(
                    "java/lang/management/RuntimeMXBean.getName()Ljava/lang/String;",
                    "processName(Ljava/lang/Object;)Ljava/lang/String;"),
            Map.entry("io/meridian/engine/Threshold.get()I", "threshold(Ljava/lang/Object;)I"),
            // Its generator is static, so it would outlive a scenario.
            Map.entry("java/util/Collections.shuffle(Ljava/util/List;)V", "shuffle(Ljava/util/List;)V"),
            Map.entry("java/lang/Runtime.maxMemory()J", "maxMemory(Ljava/lang/Runtime;)J"),
            Map.entry(
                    "com/sun/management/GarbageCollectorMXBean.getCollectionCount()J",
                    "collectionCount(Ljava/lang/Object;)J"),
            Map.entry(
                    "java/lang/Runtime.addShutdownHook(Ljava/lang/Thread;)V",
                    "addShutdownHook(Ljava/lang/Runtime;Ljava/lang/Thread;)V"),
            Map.entry(
                    "javax/management/NotificationEmitter" + ADD_LISTENER,
                    "addListener(" + "Ljava/lang/Object;".repeat(4) + ")V"),
            // It would use HttpURLConnection, which bypasses the SelectorProvider.
            Map.entry(
                    "com/nimbusds/oauth2/sdk/http/HTTPRequest.send()Lcom/nimbusds/oauth2/sdk/http/HTTPResponse;",
                    "askIdentityProvider(Ljava/lang/Object;)Ljava/lang/Object;"),
            Map.entry(
                    "javax/net/SocketFactory.createSocket()Ljava/net/Socket;",
                    "newSocket(Ljava/lang/Object;)Ljava/net/Socket;"),
            Map.entry("java/nio/file/FileStore.getUsableSpace()J", "freeBytes(Ljava/nio/file/FileStore;)J"),
            Map.entry("java/nio/file/FileStore.getTotalSpace()J", "diskBytes(Ljava/nio/file/FileStore;)J"),
            Map.entry(
                    "java/nio/file/Files.getLastModifiedTime(Ljava/nio/file/Path;[Ljava/nio/file/LinkOption;)"
                            + "Ljava/nio/file/attribute/FileTime;",
                    "lastModified(Ljava/nio/file/Path;[Ljava/nio/file/LinkOption;)Ljava/nio/file/attribute/FileTime;"));

    static final Redirects FOR_THE_JDK = new Redirects(List.of(CLOCKS));
    static final Redirects FOR_OTHERS = new Redirects(List.of(CLOCKS, OUTSIDE_THE_JDK));

    private final Map<String, DirectMethodHandleDesc> hooks = new HashMap<>();
    private final Set<String> owners = new HashSet<>();

    private Redirects(List<Map<String, String>> tables) {
        tables.forEach(table -> table.forEach((method, hook) -> {
            int open = hook.indexOf('(');
            owners.add(method.substring(0, method.indexOf('.')));
            hooks.put(
                    method,
                    MethodHandleDesc.of(
                            DirectMethodHandleDesc.Kind.STATIC,
                            Bytecode.HOOKS,
                            hook.substring(0, open),
                            hook.substring(open)));
        }));
    }

    boolean appliesTo(ClassModel model) {
        for (PoolEntry entry : model.constantPool()) {
            if (entry instanceof MemberRefEntry member && hookFor(member) != null) {
                return true;
            }
        }
        return false;
    }

    private @Nullable DirectMethodHandleDesc hookFor(MemberRefEntry member) {
        String owner = member.owner().asInternalName();
        return owners.contains(owner)
                ? hooks.get(owner + "." + member.name().stringValue()
                        + member.type().stringValue())
                : null;
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
        switch (element) {
            case InvokeInstruction call
            when hookFor(call.method()) != null -> {
                DirectMethodHandleDesc hook = Objects.requireNonNull(hookFor(call.method()));
                code.invokestatic(hook.owner(), hook.methodName(), hook.invocationType());
            }
            case InvokeDynamicInstruction site
            when site.invokedynamic().bootstrap().arguments().stream().anyMatch(this::isRedirected) ->
                code.invokedynamic(site.invokedynamic()
                        .asSymbol()
                        .withArgs(site.invokedynamic().bootstrap().arguments().stream()
                                .map(this::redirected)
                                .toArray(ConstantDesc[]::new)));
            default -> code.with(element);
        }
    }

    private boolean isRedirected(LoadableConstantEntry argument) {
        return argument instanceof MethodHandleEntry handle && hookFor(handle.reference()) != null;
    }

    private ConstantDesc redirected(LoadableConstantEntry argument) {
        ConstantDesc hook = argument instanceof MethodHandleEntry handle ? hookFor(handle.reference()) : null;
        return hook != null ? hook : argument.constantValue();
    }
}
