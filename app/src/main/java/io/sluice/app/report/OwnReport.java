package io.sluice.app.report;

import io.sluice.app.start.AdvertisedAddresses;
import io.sluice.app.start.Endpoints;
import io.sluice.log.api.LogConfiguration;
import io.sluice.log.api.LogMember;
import io.sluice.log.api.LogMembership;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.health.Vitals;
import io.sluice.protocol.ReleaseVersion;
import io.sluice.queuegroups.api.ClusterClock;
import io.sluice.queuegroups.api.DiskWaits;
import io.sluice.queuegroups.api.QueueGroups.ShardStatus;
import io.sluice.tenantmanager.api.AdminTokenStatus;
import io.sluice.tenantmanager.spi.ClusterView.Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What this node tells the others of itself; more as more of it is up. Safe for any thread. */
public final class OwnReport {
    private final String self;
    private final ClusterClock clock;
    private final LogNode logs;
    private final LedMembers members;
    private final long reserveBytes;
    private final List<Supplier<List<ShardStatus>>> replicas = new CopyOnWriteArrayList<>();
    private volatile @Nullable Endpoints endpoints;
    private volatile @Nullable LoadMeter load;
    private volatile @Nullable Vitals vitals;
    private volatile @Nullable Supplier<Certificate> certificate;
    private volatile boolean draining;
    private volatile boolean gridAnswers = true;
    private volatile int maxShards;
    private volatile String zone = "";
    private volatile Supplier<AdminTokenStatus> adminTokens = () -> AdminTokenStatus.UNKNOWN;
    private volatile Supplier<DiskWaits> diskWaits = () -> DiskWaits.NONE;

    /** @param reserveBytes free disk below which this node says that it is short of it */
    OwnReport(String self, ClusterClock clock, LogNode logs, LedMembers members, long reserveBytes) {
        this.self = self;
        this.clock = clock;
        this.logs = logs;
        this.members = members;
        this.reserveBytes = reserveBytes;
    }

    /** @param open replicas of logs that are open now, as they are when asked */
    public void addReplicas(Supplier<List<ShardStatus>> open) {
        replicas.add(open);
    }

    public void measures(LoadMeter meter) {
        load = meter;
    }

    public void judged(@Nullable Vitals now) {
        vitals = now;
    }

    public void shows(Supplier<Certificate> current) {
        certificate = current;
    }

    public void liesIn(String name) {
        zone = name;
    }

    public void accepts(Supplier<AdminTokenStatus> tokens) {
        adminTokens = tokens;
    }

    public void fits(int shardCount) {
        maxShards = shardCount;
    }

    public void serves(Endpoints bound) {
        endpoints = bound;
    }

    /** Clients should go elsewhere. */
    public void drain() {
        draining = true;
    }

    void measuresDiskWaits(Supplier<DiskWaits> current) {
        diskWaits = current;
    }

    void gridAnswers(boolean answers) {
        gridAnswers = answers;
    }

    /** Null until the listeners are bound. */
    @Nullable
    public Endpoints endpoints() {
        return endpoints;
    }

    public NodeReport now() {
        List<NodeReport.Replica> all = new ArrayList<>();
        long freeDiskBytes = -1;
        for (Supplier<List<ShardStatus>> open : replicas) {
            for (ShardStatus status : open.get()) {
                freeDiskBytes = status.log().freeDiskBytes();
                all.add(replica(status));
            }
        }
        boolean diskShort = freeDiskBytes >= 0 && freeDiskBytes < reserveBytes;
        Endpoints bound = draining ? null : endpoints;
        return new NodeReport(
                self,
                clock.read(),
                bound == null ? "" : bound.tcp(),
                bound == null ? "" : bound.http(),
                bound == null ? "" : bound.ws(),
                bound == null ? "" : bound.format0(),
                freeDiskBytes,
                diskShort,
                gridAnswers,
                maxShards,
                load == null ? null : load.read(),
                all,
                vitals,
                zone,
                bound == null ? AdvertisedAddresses.NONE : bound.kafka(),
                ReleaseVersion.NUMBER,
                adminTokens.get(),
                certificate == null ? null : certificate.get(),
                diskWaits.get());
    }

    private NodeReport.Replica replica(ShardStatus status) {
        LogConfiguration led = members.of(status.leadsHere() ? status.name() : "");
        LogMembership membership = logs.membership(status.name());
        return new NodeReport.Replica(
                status.name(),
                membership == null ? self : membership.self().toString(),
                status.leader(),
                status.leadsHere(),
                status.log().appliedIndex(),
                status.log().lastIndex(),
                status.log().diskBytes(),
                led.voters().stream().map(LogMember::toString).toList(),
                led.learners().stream().map(LogMember::toString).toList());
    }
}
