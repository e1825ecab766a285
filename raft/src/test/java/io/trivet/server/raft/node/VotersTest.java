package io.trivet.server.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.config.NodeConfig.Address;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VotersTest {

    @ParameterizedTest
    @CsvSource({
        "abc, '', ab, true",
        "abc, '', a, false",
        "abcd, '', ab, false",
        "abcd, abc, abd, true",
        "abc, abcd, ab, false",
        "abcd, abc, ab, false"
    })
    void when_someVotersAgree_then_theyMustBeMoreThanHalfOfEachSet(
            String current, String old, String some, boolean isQuorum) {
        assertEquals(isQuorum, new Voters(at(current), at(old)).areQuorum(at(some)::contains));
    }

    private static List<Address> at(String hosts) {
        return hosts.chars()
                .mapToObj(host -> new Address(Character.toString(host), 1))
                .toList();
    }
}
