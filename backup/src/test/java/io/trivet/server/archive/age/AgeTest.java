package io.trivet.server.archive.age;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.exceptionfactory.jagged.bech32.Bech32;
import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class AgeTest {
    private static final int CHUNK = 64 << 10;
    private static final int TAG = 16;

    /** With one recipient, and with the payload's nonce. */
    private static final int HEADER = 184;

    /** Around the ends of chunks, and of the first buffer that Jagged reads, which has the header too. */
    private static final int[] SIZES = {
        0, 1, CHUNK - HEADER - 1, CHUNK - HEADER, CHUNK - HEADER + 1, CHUNK - 1, CHUNK, CHUNK + 1, 2 * CHUNK
    };

    private final Key key = Key.generate();
    private final Key other = Key.generate();

    @TempDir
    private Path folder;

    private record Key(String recipient, String secret) {
        static Key generate() {
            try {
                KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
                return new Key(
                        new String(pair.getPublic().getEncoded(), UTF_8),
                        new String(pair.getPrivate().getEncoded(), UTF_8));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Test
    void when_aStreamIsReadInPieces_then_itIsWhatWasEncrypted() throws IOException {
        Identities identities = identities(other.secret + "\n" + key.secret);
        for (int size : SIZES) {
            InputStream slow = new FilterInputStream(new ByteArrayInputStream(encrypt(size, key.recipient))) {
                @Override
                public int read(byte[] bytes, int offset, int length) throws IOException {
                    return super.read(bytes, offset, Math.min(length, 7));
                }
            };
            assertArrayEquals(plain(size), identities.decrypt(slow).readAllBytes());
        }
    }

    @Test
    @Tag("gate")
    void when_ageIsOnTheOtherSide_then_bothDirectionsWork() throws Exception {
        Path identity = folder.resolve("generated.txt");
        run("age-keygen", "-o", identity.toString());
        String recipient = new String(run("age-keygen", "-y", identity.toString()), UTF_8);
        Identities identities = read(identity);
        Path file = folder.resolve("file");
        for (int size : SIZES) {
            Files.write(file, encrypt(size, other.recipient, recipient));
            assertArrayEquals(plain(size), run("age", "-d", "-i", identity.toString(), file.toString()));
            Files.write(file, plain(size));
            assertArrayEquals(plain(size), decrypt(identities, run("age", "-r", recipient.strip(), file.toString())));
        }
    }

    @Test
    @Tag("gate")
    void when_theIdentityIsAPipe_then_itIsRead() throws Exception {
        Path pipe = folder.resolve("pipe");
        run("mkfifo", pipe.toString());
        Process writer = new ProcessBuilder("sh", "-c", "echo \"$0\" > \"$1\"", key.secret, pipe.toString()).start();
        assertArrayEquals(plain(9), decrypt(read(pipe), encrypt(9, key.recipient)));
        assertEquals(0, writer.waitFor());
    }

    @Test
    @Tag("gate")
    void when_thereAreAsManyRecipientsAsAllowed_then_theLastDecrypts_inManyThreads() throws IOException {
        String[] all = Collections.nCopies(Recipients.MAX_KEYS, other.recipient).toArray(String[]::new);
        all[all.length - 1] = key.recipient;
        byte[] encrypted = encrypt(CHUNK, all);
        Identities identities = identities(key.secret);
        IntStream.range(0, 4).parallel().forEach(i -> {
            try {
                assertArrayEquals(plain(CHUNK), decrypt(identities, encrypted));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
    }

    @Test
    void when_aStreamIsTruncatedOrExtended_then_itIsCorrupt() throws IOException {
        byte[] whole = encrypt(2 * CHUNK, key.recipient);
        Identities identities = identities(other.secret + "\n" + key.secret);
        int second = HEADER + CHUNK + TAG;
        int[] lengths = {
            0, 23, 60, 121, 167, 170, HEADER, HEADER + 1, second, second + 1, whole.length - 1, whole.length + 1
        };
        for (int length : lengths) {
            AgeException e = assertThrows(AgeException.class, () -> decrypt(identities, Arrays.copyOf(whole, length)));
            assertFalse(e.isWrongKey(), () -> "at " + length);
        }
    }

    @Test
    void when_theHeadersMacIsChanged_then_itIsCorrupt_alsoWithSeveralKeys() throws IOException {
        byte[] bytes = encrypt(1, key.recipient);
        bytes[130] = (byte) (bytes[130] == 'A' ? 'B' : 'A');
        Identities identities = identities(key.secret + "\n" + other.secret);
        assertFalse(assertThrows(AgeException.class, () -> decrypt(identities, bytes))
                .isWrongKey());
    }

    @Test
    void when_aChunkIsCorrupt_then_laterReadsFailToo() throws IOException {
        byte[] bytes = encrypt(3 * CHUNK, key.recipient);
        bytes[HEADER + CHUNK + 100] ^= 1;
        InputStream in = identities(key.secret).decrypt(new ByteArrayInputStream(bytes));
        assertThrows(AgeException.class, in::readAllBytes);
        assertThrows(AgeException.class, in::read);
    }

    @Test
    void when_noKeyFits_then_itIsAWrongKey() throws IOException {
        byte[] bytes = encrypt(1, key.recipient);
        for (Identities identities : List.of(Identities.NONE, identities(other.secret))) {
            assertTrue(assertThrows(AgeException.class, () -> decrypt(identities, bytes))
                    .isWrongKey());
        }
    }

    @Test
    void when_theSourceFails_then_itsFailurePasses() throws IOException {
        byte[] bytes = encrypt(3 * CHUNK, key.recipient);
        Identities identities = identities(key.secret);
        IOException failure = new IOException("the disk has failed");
        InputStream failing = new InputStream() {
            @Override
            public int read() throws IOException {
                throw failure;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                throw failure;
            }
        };
        for (int length : new int[] {10, CHUNK + 100, 3 * CHUNK}) {
            InputStream in = new SequenceInputStream(new ByteArrayInputStream(bytes, 0, length), failing);
            assertSame(
                    failure,
                    assertThrows(IOException.class, () -> identities.decrypt(in).readAllBytes()));
        }
    }

    /** Completing it would reuse a nonce, or make a part look whole. */
    @Test
    void when_aWriteHasFailed_then_closingWritesNothing_andClosesTheTarget() throws IOException {
        AtomicBoolean isFull = new AtomicBoolean();
        AtomicBoolean isClosed = new AtomicBoolean();
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        OutputStream out = Recipients.of(List.of(key.recipient)).encrypt(new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                if (isFull.getAndSet(false)) {
                    throw new IOException("full");
                }
                written.write(value);
            }

            @Override
            public void close() {
                isClosed.set(true);
            }
        });
        isFull.set(true);
        assertThrows(IOException.class, () -> out.write(plain(CHUNK + 1)));
        out.close();
        assertEquals(HEADER, written.size());
        assertTrue(isClosed.get());
    }

    @Test
    void when_keysAreWrittenUntidily_then_theyWork() throws IOException {
        byte[] bytes = encrypt(5, " \"" + key.recipient.toUpperCase(Locale.ROOT) + "\"\r\n");
        String text =
                "\uFEFF# created: today\r\n\r\n  # a comment\r\n\t" + key.secret.toLowerCase(Locale.ROOT) + " \r\n";
        assertArrayEquals(plain(5), decrypt(identities(text), bytes));
        Path wide = Files.writeString(folder.resolve("wide.txt"), text, UTF_16LE);
        assertArrayEquals(plain(5), decrypt(read(wide), bytes));
    }

    @Test
    void when_aRecipientIsWrong_then_theMessageNamesTheCause() {
        assertRecipient("is a private key", key.secret);
        assertRecipient("is a private key", "# public key: " + key.recipient + "\n" + key.secret);
        assertRecipient("has a typo", key.recipient.substring(0, 61));
        assertRecipient("has a typo", "age1qq1" + key.recipient.substring(7));
        assertRecipient("is empty", " ");
        assertRecipient("is not a public key", "key.txt");
        assertRecipient("has several keys", key.recipient + "," + other.recipient);
        assertRecipient("an SSH key", "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5 me@here");
        assertRecipient("plugin", "age1yubikey1" + "q".repeat(59));
        assertRecipient("post-quantum", "age1pq1" + "q".repeat(1950));
        assertRecipient(
                "not a valid X25519 key",
                Bech32.getEncoder().encode("age", new byte[32]).toString());
        assertRefused("at most 100", () -> Recipients.of(Collections.nCopies(101, key.recipient)));
    }

    @Test
    void when_anIdentityIsWrong_then_theMessageNamesTheCause() {
        assertRefused("is a public key", () -> identities(key.recipient));
        assertRefused("line 2 of", () -> identities("#\n" + key.secret + "Q"));
        assertRefused("has a typo", () -> identities(key.secret.substring(0, 70)));
        assertRefused("has no private key", () -> identities("# public key: " + key.recipient));
        assertRefused("has no private key", () -> identities(""));
        assertRefused("is not a private key", () -> identities("key=" + key.secret));
        assertRefused("an SSH key", () -> identities("-----BEGIN OPENSSH PRIVATE KEY-----\n"));
        assertRefused("plugin", () -> identities("AGE-PLUGIN-YUBIKEY-1QQQQ"));
        assertRefused("post-quantum", () -> identities("AGE-SECRET-KEY-PQ-1QQQQ"));
        assertRefused("passphrase", () -> identities("age-encryption.org/v1\n-> scrypt"));
        assertRefused("passphrase", () -> identities("-----BEGIN AGE ENCRYPTED FILE-----\n"));
        assertRefused("passphrase", () -> read(Files.write(folder.resolve("key.age"), encrypt(100, key.recipient))));
        assertRefused("longer than 1MiB", () -> read(Path.of("/dev/zero")));
        assertRefused("no such file", () -> read(folder.resolve("missing")));
        assertRefused("cannot read", () -> read(folder));
        assertRefused("is a private key", () -> read(Path.of(key.secret)));
        assertRefused("is a public key", () -> read(Path.of(key.recipient)));
    }

    private void assertRecipient(String cause, String text) {
        assertRefused(cause, () -> Recipients.of(List.of(text)));
    }

    private void assertRefused(String cause, Executable reading) {
        String message = assertThrows(IllegalArgumentException.class, reading).getMessage();
        assertTrue(message.contains(cause), message);
        assertFalse(message.toUpperCase(Locale.ROOT).contains(key.secret.substring(20, 40)), message);
    }

    private Identities identities(String text) throws IOException {
        return read(Files.writeString(folder.resolve("key.txt"), text));
    }

    private static byte[] plain(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }

    private static byte[] encrypt(int size, String... recipients) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = Recipients.of(List.of(recipients)).encrypt(bytes)) {
            out.write(plain(size));
        }
        return bytes.toByteArray();
    }

    private static byte[] decrypt(Identities identities, byte[] bytes) throws IOException {
        try (InputStream in = identities.decrypt(new ByteArrayInputStream(bytes))) {
            return in.readAllBytes();
        }
    }

    private static byte[] run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).start();
        byte[] output = process.getInputStream().readAllBytes();
        String errors = new String(process.getErrorStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), errors);
        return output;
    }

    private static Identities read(Path file) {
        return Identities.read(List.of(file), InputStream.nullInputStream());
    }
}
