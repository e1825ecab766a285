package io.trivet.server.cli.systemd;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.failure.ExitCode;
import io.trivet.server.failure.Refusal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The directories are none that a machine has, because symbolic links would count. */
class ServiceMountsTest {
    private static final ServiceMounts MOUNTS = new ServiceMounts("""
            1 0 8:1 / / ro,relatime shared:1 master:2 - ext4 /dev/sda1 rw
            2 1 0:44 / /m/tmp rw,nosuid - tmpfs tmpfs rw,size=1k
            3 2 0:44 /systemd-private-8a-trivet.service-JD/tmp /m/tmp rw,nosuid - tmpfs tmpfs rw,size=1k
            4 1 0:48 /systemd/inaccessible/dir /m/home ro,nosuid - tmpfs tmpfs rw
            5 1 8:1 /m/lib /m/lib rw,relatime - ext4 /dev/sda1 rw
            6 1 8:17 / /m/a\\040disk ro,relatime - ext4 /dev/sdb1 rw
            7 6 8:17 /trivet /m/a\\040disk/trivet rw,relatime - ext4 /dev/sdb1 rw
            8 1 8:1 /m/missing /m/missing rw,relatime - ext4 /dev/sda1 rw
            9 1 8:1 /elsewhere /m/bound rw,relatime - ext4 /dev/sda1 rw
            10 1 8:33 / /m/failed ro,relatime - ext4 /dev/sdc1 ro,errors=remount-ro
            11 1 8:1 /m/self /m/self rw,nosuid - ext4 /dev/sda1 rw
            12 1 0:30 /@ /m/btrfs ro - btrfs /dev/sdf1 rw,subvolid=256,subvol=/@
            13 12 0:30 /@/sub /m/btrfs/sub rw - btrfs /dev/sdf1 rw,subvolid=257,subvol=/@/sub
            """, """
            # /dev/sdz1 /m/lib ext4
            /dev/sda1 / ext4 defaults 0 1
            /dev/sda2 none swap sw
            /dev/sdb1\t/m/a\\040disk/ ext4 nofail\r
            /dev/sdd1 /m/missing ext4 nofail
            /dev/sde1 /m/absent ext4 nofail
            /elsewhere /m/bound none bind
            /m/self/ /m/self none bind,nosuid
            /dev/sdf1 /m/btrfs/sub btrfs subvol=@/sub
            nonsense
            """);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/m/lib",
                "/m/tmp/../lib/a",
                "/m/a disk/trivet",
                "/m/bound/a",
                "/m/failed/a",
                "/m/self",
                "/m/btrfs/sub"
            })
    void when_theSandboxIsNoObstacle_then_theStartGoesOn(Path directory) {
        assertDoesNotThrow(() -> MOUNTS.checkData(directory));
    }

    @ParameterizedTest
    @CsvSource({
        "/m/tmp/trivet, DATA_DIRECTORY, (PrivateTmp=)",
        "/m/home/trivet, DATA_DIRECTORY, (ProtectHome=",
        "/m/library, DATA_DIRECTORY, ReadWritePaths=/m/library under",
        "/m/a disk/5%, DATA_DIRECTORY, ReadWritePaths=\"/m/a disk/5%%\" under",
        "/m/missing/trivet, STORAGE, /m/missing is not mounted",
        "/m/absent, STORAGE, /m/absent is not mounted"
    })
    void when_dataWouldNotStay_then_theStartIsRefused(Path directory, ExitCode code, String text) {
        Refusal refusal = assertThrows(Refusal.class, () -> MOUNTS.checkData(directory));
        assertEquals(code, refusal.exitCode());
        assertTrue(refusal.getMessage().contains(text), refusal::getMessage);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nofail", "noauto"})
    void when_aListedDiskIsNotMounted_then_nothingBeneathItIsUsed(String option, @TempDir Path folder)
            throws IOException {
        ServiceMounts mounts = new ServiceMounts(
                "1 0 8:1 / / rw - ext4 /dev/sda1 rw",
                "/dev/sdb1 " + folder.toRealPath().toString().replace(" ", "\\040") + " ext4 " + option);
        Files.createFile(folder.resolve("NOT_MOUNTED"));
        assertThrows(Refusal.class, () -> mounts.checkData(folder));

        Files.createFile(folder.resolve("node.json"));
        assertThrows(Refusal.class, () -> mounts.checkData(folder), "an old copy");
        assertThrows(Refusal.class, () -> mounts.checkMounted("the backup", folder.resolve("backups/new")));
        assertDoesNotThrow(() -> mounts.checkMounted("the backup", Path.of(folder + "-2")));
    }

    @Test
    void when_fstabNamesAMountPointThroughALink_then_itsTargetMustBeMounted(@TempDir Path folder) throws IOException {
        Path link = Files.createSymbolicLink(folder.resolve("disks"), Path.of("/m"));
        String fstab = "/dev/sdb1 " + link.resolve("data") + " ext4 nofail";
        String root = "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n";
        Path dataDir = link.resolve("data/trivet");

        assertThrows(Refusal.class, () -> new ServiceMounts(root, fstab).checkData(dataDir));
        new ServiceMounts(root + "2 1 8:17 / /m/data rw - ext4 /dev/sdb1 rw", fstab).checkData(dataDir);
    }

    /** The link stands for any file there: a read would hang if that were a dead NFS mount. */
    @Test
    void when_aMountPointIsOnAnUnrelatedFileSystem_then_thatIsNotRead(@TempDir Path folder) throws IOException {
        Path link = Files.createSymbolicLink(folder.toRealPath().resolve("link"), Path.of("/m/absent"));
        String mountinfo = "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n2 1 0:50 / " + link.getParent() + " rw - nfs host:/ rw";
        ServiceMounts mounts = new ServiceMounts(mountinfo, "/dev/sdb1 " + link + " ext4 noauto");

        assertDoesNotThrow(() -> mounts.checkData(Path.of("/m/absent/trivet")));
    }

    @Test
    void when_aLinkLeadsToAMissingDisk_then_theStartIsRefused(@TempDir Path folder) throws IOException {
        Files.createSymbolicLink(folder.resolve("disk"), Path.of("/m/absent"));
        Path link = Files.createSymbolicLink(folder.resolve("data"), Path.of("disk/trivet"));
        Refusal refusal = assertThrows(Refusal.class, () -> MOUNTS.checkData(link.resolve("node")));
        assertTrue(refusal.getMessage().startsWith("data_dir is in /m/absent/trivet/node,"), refusal::getMessage);
    }
}
