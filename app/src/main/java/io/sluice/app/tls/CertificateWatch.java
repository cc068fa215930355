package io.sluice.app.tls;

import io.sluice.app.start.StartRefused;
import io.sluice.app.start.StartStep;
import io.sluice.config.SluiceConfig.TlsSettings;
import io.sluice.gateway.Gateway;
import io.sluice.metrics.Meters;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the certificate for clients at start, and hands it to the gateway again when its files change.
 *
 * <p><em>Invariants:</em> files that fail the check never replace the certificate in use. Safe for any thread.
 */
public final class CertificateWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);
    /** Contents are compared: Kubernetes and certbot exchange links, which a watch on a file misses. */
    static final long EVERY_S = 5;

    private final Vertx vertx;
    private final TlsSettings files;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "certificates"));
    private volatile Instant expiry = Instant.EPOCH;
    private volatile @Nullable SSLContext context;

    // Guarded by this.
    private @Nullable Gateway gateway;
    private @Nullable GatewayCertificate inUse;
    private String lastProblem = "";

    /** @throws StartRefused when TLS is on and its files can't serve clients */
    public CertificateWatch(Vertx vertx, TlsSettings files, Meters meters) throws StartRefused {
        this.vertx = vertx;
        this.files = files;
        if (files.enabled()) {
            inUse = GatewayCertificate.read(files);
            expiry = inUse.check(vertx, Instant.now());
            context = inUse.context(vertx);
            showExpiry(meters, "gateway", () -> expiry);
        }
    }

    /** @param use the settings that name the certificate: {@code gateway} or {@code cluster} */
    static void showExpiry(Meters meters, String use, Supplier<Instant> expiry) {
        meters.gauge(
                "sluice_certificate_expiry_timestamp_seconds",
                "When the certificate in use expires, in seconds since 1970",
                () -> (double) expiry.get().getEpochSecond(),
                "use",
                use);
    }

    public synchronized void serve(Gateway started) {
        if (files.enabled()) {
            gateway = started;
            var unused = timer.scheduleWithFixedDelay(() -> load(false), EVERY_S, EVERY_S, TimeUnit.SECONDS);
        }
    }

    /** For one connection, with the certificate in use. TLS must be on. */
    public SSLEngine serverEngine() {
        SSLEngine engine = Objects.requireNonNull(context).createSSLEngine();
        engine.setUseClientMode(false);
        return engine;
    }

    /** Loads the files now, and logs the result. Blocks. */
    public void reload() {
        load(true);
    }

    private synchronized void load(boolean asked) {
        Gateway serving = gateway;
        if (serving == null) {
            LOG.info("nothing to reload: gateway.tls is not set");
            return;
        }
        try {
            GatewayCertificate found = GatewayCertificate.read(files);
            if (asked || !found.equals(inUse)) {
                Instant end = found.check(vertx, Instant.now());
                StartStep.await("loading gateway.tls", serving.useCertificate(found.pem()));
                context = found.context(vertx);
                inUse = found;
                expiry = end;
                LOG.info("loaded gateway.tls.cert, which expires on {}", end);
            }
            lastProblem = "";
        } catch (StartRefused | IOException | RuntimeException e) {
            String problem = String.valueOf(e.getMessage());
            if (asked || !problem.equals(lastProblem)) {
                LOG.warn("{}. The certificate that expires on {} stays in use", problem, expiry);
            }
            lastProblem = problem;
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
