package io.trivet.statemachine.accounts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.Permission.Access;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PermissionsTest {
    private static final List<Access> ACCESSES = List.of(Access.READ, Access.WRITE, Access.WRITE_ONLY);

    /** Ranges begin and end at keys of one byte below this; it stands for no end itself. */
    private static final int KEYS = 6;

    private final Random random = new Random(1);

    private KeyRange range() {
        int start = random.nextInt(KEYS);
        int end = start + 1 + random.nextInt(KEYS - start);
        return new KeyRange(new byte[] {(byte) start}, end == KEYS ? null : new byte[] {(byte) end});
    }

    private Permission permission() {
        return new Permission(ACCESSES.get(random.nextInt(ACCESSES.size())), range());
    }

    @Test
    void aUserMayDoWhatSomePermissionAllowsForEachKey_aTokenWhatOneAllowsForAll() {
        for (int i = 0; i < 10_000; i++) {
            List<Permission> list =
                    Stream.generate(this::permission).limit(random.nextInt(6)).toList();
            Permission wanted = permission();
            List<Access> parts = wanted.access() == Access.WRITE
                    ? List.of(Access.READ, Access.WRITE_ONLY)
                    : List.of(wanted.access());
            boolean eachKey = IntStream.range(0, KEYS)
                    .mapToObj(key -> KeyRange.ofKey(new byte[] {(byte) key}))
                    .filter(key -> wanted.keys().contains(key))
                    .allMatch(key -> parts.stream().allMatch(part -> oneAllows(list, part, key)));
            assertEquals(eachKey, new Permissions(list, true).allow(wanted.access(), wanted.keys()), "case " + i);
            assertEquals(
                    oneAllows(list, wanted.access(), wanted.keys()),
                    new Permissions(list, false).allow(wanted.access(), wanted.keys()),
                    "case " + i);
        }
    }

    private static boolean oneAllows(List<Permission> list, Access access, KeyRange range) {
        return list.stream().anyMatch(permission -> permission.allows(access, range));
    }
}
