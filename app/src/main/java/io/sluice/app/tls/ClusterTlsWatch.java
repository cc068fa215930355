package io.sluice.app.tls;

import io.sluice.app.folder.DataFolder;
import io.sluice.app.folder.PeerTrustFile;
import io.sluice.app.start.StartRefused;
import io.sluice.config.SluiceConfig;
import io.sluice.metrics.Meters;
import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.spi.ClusterView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps {@link ClusterTls} up to date with its files, and with what the control shard has decided.
 *
 * <p><em>Invariants:</em> files that fail the check replace nothing. A revocation is never forgotten. Once the format
 * version of {@link FormatFeature#GRID_TLS} is in force, the grid requires TLS for good. Safe for any thread.
 */
public final class ClusterTlsWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterTlsWatch.class);
    private static final Duration SOON = Duration.ofDays(30);

    private final ClusterTls tls;
    private final Path folder;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "cluster-certificates"));
    private volatile Supplier<ClusterMap> map = () -> ClusterMap.EMPTY;
    private volatile Supplier<List<String>> revoked = List::of;
    private volatile boolean entered;

    // Guarded by this.
    private PeerTrustFile stored;
    private String lastProblem = "";
    private boolean failing;
    private boolean closed;

    private ClusterTlsWatch(ClusterTls tls, Path folder, PeerTrustFile stored) {
        this.tls = tls;
        this.folder = folder;
        this.stored = stored;
    }

    /**
     * Checks the files before any port opens.
     *
     * @throws StartRefused when the files cannot serve this node
     */
    public static ClusterTlsWatch start(SluiceConfig config, DataFolder data, Meters meters)
            throws StartRefused, IOException {
        PeerTrustFile stored = PeerTrustFile.read(data.path());
        int nodeCount = config.cluster().members().size();
        PeerTrustFile first = new PeerTrustFile(
                stored.revoked(), GridPortRule.atStart(stored.grid(), data.formerFormat(), nodeCount));
        if (!first.equals(stored)) {
            first.write(data.path());
        }
        ClusterTls tls = new ClusterTls(config.cluster().tls(), config.node().id(), first, meters);
        ClusterTlsWatch watch = new ClusterTlsWatch(tls, data.path(), first);
        if (first.plainGrid()) {
            warnOfPlainGrid();
        }
        watch.warnIfExpiring();
        var unusedFollow = watch.timer.scheduleWithFixedDelay(watch::tick, 1, 1, TimeUnit.SECONDS);
        var unusedLoad = watch.timer.scheduleWithFixedDelay(
                () -> watch.load(false), CertificateWatch.EVERY_S, CertificateWatch.EVERY_S, TimeUnit.SECONDS);
        return watch;
    }

    public ClusterTls tls() {
        return tls;
    }

    /** Follows this node's replica of the control shard, which may still be replaying old entries. */
    public void follow(Supplier<ClusterMap> current, Supplier<List<String>> revokedNow) {
        map = current;
        revoked = revokedNow;
    }

    /** The replica has applied this start of the node, so it is up to date. */
    public void entered() {
        entered = true;
        tick();
    }

    /** For this node's reports. */
    public ClusterView.Certificate status() {
        PeerTrustFile decided = tls.decided();
        NodeCredentials credentials = tls.credentials();
        return new ClusterView.Certificate(
                credentials.fingerprint(),
                credentials.expiry().toEpochMilli(),
                credentials.authorities().size(),
                decided.revoked().size(),
                !tls.allowsPlainGrid());
    }

    private synchronized void tick() {
        try {
            boolean upToDate = entered;
            PeerTrustFile before = tls.decided();
            Set<String> all = new HashSet<>(before.revoked());
            all.addAll(revoked.get());
            PeerTrustFile now =
                    new PeerTrustFile(all, GridPortRule.next(before.grid(), map.get(), tls.nodeId(), upToDate));
            tls.follow(now);
            logChange(before, now);
            tls.sweep();
            store(now);
            failing = false;
        } catch (IOException | RuntimeException e) {
            if (!failing) {
                LOG.warn("the revoked certificates were not applied or stored, and are tried again: {}", e.toString());
            }
            failing = true;
        }
    }

    private void logChange(PeerTrustFile before, PeerTrustFile now) {
        if (now.plainGrid() && !before.plainGrid()) {
            warnOfPlainGrid();
        } else if (before.plainGrid() && !now.plainGrid()) {
            LOG.info("Hazelcast switches to TLS: in a few seconds, its port requires a node's certificate");
        }
        String own = tls.credentials().fingerprint();
        if (now.revoked().contains(own) && !before.revoked().contains(own)) {
            LOG.warn("this node's cluster.tls.cert was revoked, so the other nodes refuse it: replace the"
                    + " key and the certificate (`./sluice ca issue NODE_ID --host HOST --renew`)");
        }
    }

    private static void warnOfPlainGrid() {
        LOG.warn(
                "cluster.gridPort accepts connections without TLS until format version {} is in effect:"
                        + " keep its firewall until `./sluice node status` shows gridTls for every node",
                FormatFeature.GRID_TLS.since());
    }

    private synchronized void store(PeerTrustFile now) throws IOException {
        if (!closed && !now.equals(stored)) {
            now.write(folder);
            stored = now;
        }
    }

    /** Loads the files now, and logs the result. Blocks. */
    public void reload() {
        load(true);
    }

    private synchronized void load(boolean asked) {
        try {
            if (tls.reload() || asked) {
                NodeCredentials now = tls.credentials();
                LOG.info(
                        "loaded cluster.tls: the certificate has the fingerprint {} and expires on {}; trusted CAs: {}",
                        now.fingerprint(),
                        now.expiry(),
                        now.authorities().size());
                warnIfExpiring();
            }
            lastProblem = "";
        } catch (StartRefused | RuntimeException e) {
            String problem = String.valueOf(e.getMessage());
            if (asked || !problem.equals(lastProblem)) {
                LOG.warn(
                        "{}. The certificate that expires on {} and its CAs stay in use",
                        problem,
                        tls.credentials().expiry());
            }
            lastProblem = problem;
        }
    }

    private void warnIfExpiring() {
        Instant expiry = tls.credentials().expiry();
        if (Instant.now().plus(SOON).isAfter(expiry)) {
            LOG.warn(
                    "cluster.tls.cert expires on {}: create a new certificate with `./sluice ca issue"
                            + " NODE_ID --host HOST --renew`",
                    expiry);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        timer.shutdown();
    }
}
