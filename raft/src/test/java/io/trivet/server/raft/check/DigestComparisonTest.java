package io.trivet.server.raft.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.raft.peer.Integrity.Check;
import io.trivet.server.raft.peer.Integrity.Verdict;
import io.trivet.server.raft.peer.LoadingProgress;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** This node is the first. Each letter is a voter's digest: in upper case that of a copy, and a dot for none. */
class DigestComparisonTest {
    @ParameterizedTest
    @CsvSource({
        "aaa, EQUAL, ''",
        "aa., EQUAL, ''",
        "a.., UNKNOWN, ''",
        "aab, EQUAL, ''",
        "abb, DIFFERENT, n1 n2",
        "Abb, DIFFERENT, n1 n2",
        "abB, DIFFERENT, ''",
        "ab., DIFFERENT, ''",
        "abc, DIFFERENT, ''",
        "ab, DIFFERENT, ''",
        "aabb., DIFFERENT, ''",
        "aabbB, DIFFERENT, n2 n3 n4"
    })
    void when_digestsAreCompared_then_onlyAQuorumOfIndependentOnesOutvotes(
            String digests, Verdict verdict, String outvotedBy) {
        Map<String, Check> told = new HashMap<>();
        for (int i = 0; i < digests.length(); i++) {
            String digest = digests.substring(i, i + 1).toLowerCase(Locale.ROOT);
            if (!digest.equals(".")) {
                told.put(
                        "n" + i,
                        new Check(
                                1,
                                false,
                                true,
                                LoadingProgress.NONE,
                                digest,
                                Character.isUpperCase(digests.charAt(i)),
                                Verdict.UNKNOWN));
            }
        }

        DigestComparison comparison = new DigestComparison("n0", "a", digests.length(), told);

        assertEquals(verdict, comparison.verdict());
        assertEquals(outvotedBy, String.join(" ", comparison.outvotedBy()));
        assertEquals(digests.equals("aaa"), comparison.isUnanimous());
    }
}
