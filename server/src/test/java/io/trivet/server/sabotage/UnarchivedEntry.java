package io.trivet.server.sabotage;

import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.asm.Advice;

/** The archiver drops the first entry of each page of the log that has several. */
final class UnarchivedEntry {
    private UnarchivedEntry() {}

    @Advice.OnMethodEnter
    static void drop(@Advice.Argument(value = 4, readOnly = false) List<?> entries) {
        if (entries.size() > 1) {
            entries = new ArrayList<>(entries.subList(1, entries.size()));
        }
    }
}
