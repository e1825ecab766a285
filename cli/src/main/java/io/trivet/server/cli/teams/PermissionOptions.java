package io.trivet.server.cli.teams;

import io.trivet.client.admin.Permission;
import io.trivet.server.cli.records.Prefixes;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that give a token its permissions. */
final class PermissionOptions {
    @Option(
            names = "--read",
            paramLabel = "PREFIX",
            converter = Prefixes.class,
            description = "allow reading and watching the keys with this prefix; may be repeated")
    private List<String> readPrefixes = List.of();

    @Option(
            names = "--write",
            paramLabel = "PREFIX",
            converter = Prefixes.class,
            description = "allow reading, writing and locking the keys with this prefix; may be repeated")
    private List<String> writePrefixes = List.of();

    @Option(names = "--read-key", paramLabel = "KEY", description = "like --read, for one key")
    private List<String> readKeys = List.of();

    @Option(names = "--write-key", paramLabel = "KEY", description = "like --write, for one key")
    private List<String> writeKeys = List.of();

    @Option(names = "--read-all", description = "like --read, for all keys")
    private boolean readsAll;

    @Option(names = "--write-all", description = "like --write, for all keys")
    private boolean writesAll;

    @Option(names = "--backup", description = "allow backups and archiving, which reveal all data")
    private boolean isBackup;

    @Option(names = "--operate", description = "allow changing the members and the leader, and backups")
    private boolean isOperate;

    @Option(names = "--admin", description = "allow everything, including managing tokens and quotas")
    private boolean isAdmin;

    /** Returns the permissions, each once. */
    List<Permission> all() {
        List<Permission> all = new ArrayList<>();
        readPrefixes.forEach(prefix -> all.add(Permission.readPrefix(prefix)));
        writePrefixes.forEach(prefix -> all.add(Permission.writePrefix(prefix)));
        readKeys.forEach(key -> all.add(Permission.readKey(key)));
        writeKeys.forEach(key -> all.add(Permission.writeKey(key)));
        if (readsAll) {
            all.add(Permission.readPrefix(""));
        }
        if (writesAll) {
            all.add(Permission.writePrefix(""));
        }
        if (isBackup) {
            all.add(Permission.backup());
        }
        if (isOperate) {
            all.add(Permission.operate());
        }
        if (isAdmin) {
            all.add(Permission.admin());
        }
        return all.stream().distinct().toList();
    }
}
