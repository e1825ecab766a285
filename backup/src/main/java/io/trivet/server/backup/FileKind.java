package io.trivet.server.backup;

import io.trivet.server.etcdfile.EtcdFile;
import io.trivet.statemachine.checkpoint.BackupFile;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** The kinds of files that users pass as a backup, recognized by their first bytes. */
public enum FileKind {
    TRIVET(""),
    ETCD(""),
    ETCD_V2("is a file of etcd v2, whose keys Trivet does not have; the data of etcd 3 is in member/snap/db"),
    ETCD_LOG("is a log of etcd; its data is in member/snap/db"),
    COMPRESSED("is compressed; unpack it first"),
    ENCRYPTED("is encrypted; decrypt it first with age -d"),
    OTHER("");

    /** The number of leading bytes that determine the kind. */
    public static final int HEAD_BYTES = 8 << 10;

    /** The magic numbers of gzip, zip, zstd, xz and bzip2. */
    private static final Pattern PACKED =
            Pattern.compile("\\x1F\\x8B|PK\\x03\\x04|\\x28\\xB5\\x2F\\xFD|\\xFD7zXZ|BZh[1-9]");

    /**
     * A {@code .snap} file of etcd v2: two lengths and a checksum, then the store's JSON. Or a response of the v2 API.
     */
    private static final Pattern V2 =
            Pattern.compile("\\x08.{3,20}\\{\"Root\":|\\{\"action\":\"get\",\"node\":", Pattern.DOTALL);

    /** An etcd log begins with the length of its first record, and that record's type. */
    private static final Pattern LOG = Pattern.compile(".\\x00{6}.\\x08\\x04\\x10", Pattern.DOTALL);

    private final String refusal;

    FileKind(String refusal) {
        this.refusal = refusal;
    }

    public static FileKind of(byte[] head) {
        String text = new String(head, StandardCharsets.ISO_8859_1);
        if (text.startsWith(BackupFile.MAGIC)) {
            return TRIVET;
        } else if (PACKED.matcher(text).lookingAt()) {
            return COMPRESSED;
        } else if (text.startsWith("age-encryption.org/")) {
            return ENCRYPTED;
        } else if (EtcdFile.looksLikeEtcdFile(head)) {
            return ETCD;
        } else if (V2.matcher(text).lookingAt()) {
            return ETCD_V2;
        }
        return LOG.matcher(text).lookingAt() ? ETCD_LOG : OTHER;
    }

    /** Why such a file is refused, as words that follow the file's name; empty if a command may try to read it. */
    public String refusal() {
        return refusal;
    }
}
