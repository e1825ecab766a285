package io.trivet.server.sabotage;

import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.RecordCodec;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import net.bytebuddy.asm.Advice;

/** The second half of a transaction's changes comes one revision after the first: between them there is half a transaction. */
public final class TransactionInHalves {
    private static final ThreadLocal<Boolean> IS_HALF = ThreadLocal.withInitial(() -> false);

    private TransactionInHalves() {}

    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean change(
            @Advice.Origin Method change, @Advice.This Object batch, @Advice.Argument(0) Collection<?> changes) {
        return split(change, batch, changes);
    }

    /** Makes the changes in two steps; false when there is nothing to split. */
    public static boolean split(Method change, Object batch, Collection<?> changes) {
        if (IS_HALF.get() || changes.size() < 2) {
            return false;
        }
        List<Object> all = List.copyOf(changes);
        List<Object> second = all.subList(all.size() / 2, all.size());
        IS_HALF.set(true);
        try {
            change.setAccessible(true);
            change.invoke(batch, all.subList(0, all.size() / 2));
            for (Object record : second) {
                postpone(record);
            }
            change.invoke(batch, second);
            return true;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        } finally {
            IS_HALF.set(false);
        }
    }

    /** Gives a record that is about to be written the next revision. */
    private static void postpone(Object working) throws ReflectiveOperationException {
        Field row = working.getClass().getDeclaredField("row");
        row.setAccessible(true);
        Method read = working.getClass().getDeclaredMethod("readRow");
        read.setAccessible(true);
        byte[] bytes = (byte[]) read.invoke(working);
        if (bytes != null) {
            KeyRecord record = RecordCodec.decode(bytes);
            boolean isNew = record.createRevision() == record.modRevision();
            row.set(
                    working,
                    RecordCodec.encode(new KeyRecord(
                            record.modRevision() + 1,
                            record.createRevision() + (isNew ? 1 : 0),
                            record.version(),
                            0,
                            record.modifiedMillis(),
                            null,
                            0,
                            null,
                            record.contentType(),
                            record.value())));
        }
    }
}
