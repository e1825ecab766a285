package io.trivet.server.http.access;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.monitor.ArchiveMonitor;
import io.trivet.server.service.BackupService;
import io.trivet.server.service.ClusterService;
import io.trivet.server.service.LeaseService;
import io.trivet.server.service.ListService;
import io.trivet.server.service.LockService;
import io.trivet.server.service.LogLevels;
import io.trivet.server.service.LogService;
import io.trivet.server.service.ReadService;
import io.trivet.server.service.StoreAccess;
import io.trivet.server.service.TokenService;
import io.trivet.server.service.WaitService;
import io.trivet.server.service.WriteService;
import io.trivet.server.service.usage.UsageService;
import io.trivet.server.service.watch.WatchService;

/**
 * The services that a node offers its clients, whichever API they speak.
 *
 * @param scheduler the node's scheduler
 */
public record Services(
        Scheduler scheduler,
        StoreAccess access,
        ReadService reads,
        WriteService writes,
        WaitService waits,
        ListService lists,
        WatchService watches,
        LeaseService leases,
        LockService locks,
        ClusterService cluster,
        BackupService backups,
        LogService log,
        ArchiveMonitor archive,
        TokenService tokens,
        UsageService usage,
        LogLevels logLevels) {}
