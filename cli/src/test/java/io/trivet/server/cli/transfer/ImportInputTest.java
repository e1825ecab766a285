package io.trivet.server.cli.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImportInputTest {
    /** The stream behaves as that of {@code <(command)} does on JDK 17. */
    @Test
    void when_aPipeCannotSayWhatIsAvailable_then_itIsReadTwice(@TempDir Path directory) throws IOException {
        byte[] bytes = {1, 2, 3};
        InputStream pipe = new FilterInputStream(new ByteArrayInputStream(bytes)) {
            @Override
            public int available() throws IOException {
                throw new IOException("Illegal seek");
            }
        };
        try (ImportInput input = ImportInput.ofPipe(pipe, directory)) {
            assertArrayEquals(bytes, new BufferedInputStream(input.first()).readAllBytes());
            assertArrayEquals(bytes, input.again().readAllBytes());
        }
    }
}
