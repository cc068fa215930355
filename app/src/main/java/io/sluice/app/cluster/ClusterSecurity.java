package io.sluice.app.cluster;

import io.sluice.app.folder.DataFolder;
import io.sluice.app.report.OwnReport;
import io.sluice.app.start.StartRefused;
import io.sluice.app.tls.ClusterTls;
import io.sluice.app.tls.ClusterTlsWatch;
import io.sluice.config.SluiceConfig;
import io.sluice.config.SluiceConfig.ClusterSettings;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogNodeOptions;
import io.sluice.metrics.Meters;
import io.sluice.tenantmanager.TenantManager;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects TLS between nodes to the other parts of a node. Without {@code cluster.tls}, each step does nothing. */
public final class ClusterSecurity implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSecurity.class);

    private final @Nullable ClusterTlsWatch watch;

    /**
     * Call it before any port opens.
     *
     * @throws StartRefused when the files of {@code cluster.tls} cannot serve this node
     */
    public ClusterSecurity(SluiceConfig config, DataFolder data, Meters meters) throws StartRefused, IOException {
        ClusterSettings cluster = config.cluster();
        watch = cluster.tls().enabled() ? ClusterTlsWatch.start(config, data, meters) : null;
        if (watch == null && cluster.allowsInsecure()) {
            LOG.warn(
                    "NO TLS BETWEEN NODES (cluster.insecure): whoever reaches ports {}, {} and {} on {} can"
                            + " read and change everything. Set cluster.tls.* unless the network is closed",
                    cluster.raftPort(),
                    cluster.busPort(),
                    cluster.gridPort(),
                    cluster.host());
        }
    }

    public @Nullable ClusterTls tls() {
        return watch == null ? null : watch.tls();
    }

    public LogNodeOptions secure(LogNodeOptions logs) {
        return watch == null ? logs : watch.tls().secure(logs);
    }

    /** Applies the control shard's revocations from now on, and reports this node's certificate. */
    public void follow(TenantManager tenants, LogNode logs, OwnReport report) {
        if (watch != null) {
            watch.tls().watch(logs::tlsConnections);
            watch.follow(tenants::clusterMap, tenants::revokedCertificates);
            report.shows(watch::status);
        }
    }

    /** This node has entered the cluster. */
    public void entered() {
        if (watch != null) {
            watch.entered();
        }
    }

    /** Loads the files of {@code cluster.tls} now. Blocks. */
    public void reload() {
        if (watch != null) {
            watch.reload();
        }
    }

    @Override
    public void close() {
        if (watch != null) {
            watch.close();
        }
    }
}
