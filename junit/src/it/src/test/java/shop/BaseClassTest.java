package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.client.TrivetClient;
import io.trivet.junit.TrivetExtension;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class BaseClassTest {
    abstract static class Base {
        @RegisterExtension
        static TrivetExtension trivet = TrivetExtension.nodes(1);

        private static int writes;

        @Test
        void when_subclassesShareTheField_then_theyShareTheData() {
            try (TrivetClient client = TrivetClient.builder(trivet.endpoints()).build()) {
                client.put("key", "value");
                assertEquals(++writes, client.get("key").orElseThrow().version());
            }
        }
    }

    @Nested
    class First extends Base {}

    @Nested
    class Second extends Base {}
}
