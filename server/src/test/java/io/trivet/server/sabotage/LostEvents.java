package io.trivet.server.sabotage;

import io.trivet.server.raft.ReplicatedLog;
import java.lang.reflect.Field;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.bytecode.assign.Assigner.Typing;

/** A node that has become leader, or has ceased to be it, does not tell those who watch of the next revision. */
public final class LostEvents {
    private static final AtomicBoolean LED = new AtomicBoolean();

    private LostEvents() {}

    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean skip(
            @Advice.FieldValue(value = "reads", typing = Typing.DYNAMIC) Object reads,
            @Advice.Argument(1) Set<?> watching) {
        return !watching.isEmpty() && hasChanged(reads);
    }

    /** Whether this node leads and did not the last time, or the other way round. */
    public static boolean hasChanged(Object reads) {
        try {
            boolean leads = ((ReplicatedLog) field(field(reads, "access"), "log")).isLeader();
            return LED.getAndSet(leads) != leads;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Object field(Object of, String name) throws ReflectiveOperationException {
        Field field = of.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(of);
    }
}
