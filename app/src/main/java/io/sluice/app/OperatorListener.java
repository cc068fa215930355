package io.sluice.app;

import io.sluice.config.SluiceConfig;
import io.sluice.gateway.api.HttpIntake;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listener at {@code admin.host}, which serves the operator's paths apart from clients. Safe for any thread. */
final class OperatorListener {
    private static final Logger LOG = LoggerFactory.getLogger(OperatorListener.class);
    private static final int IDLE_SECONDS = 60;
    /** They use file descriptors of the reserve for the log. */
    private static final int MOST_CONNECTIONS = 64;

    private final AtomicInteger connectionCount = new AtomicInteger();

    private OperatorListener() {}

    /** Does nothing unless {@code admin.host} is set. */
    static void start(Vertx vertx, SluiceConfig.AdminSettings admin, OperatorRoutes routes) throws IOException {
        if (admin.host().isEmpty()) {
            return;
        }
        HttpServer server = vertx.createHttpServer(new HttpServerOptions()
                        .setHost(admin.host())
                        .setPort(admin.port())
                        .setIdleTimeout(IDLE_SECONDS)
                        .setHttp2ClearTextEnabled(false))
                .connectionHandler(new OperatorListener()::accept)
                .requestHandler(routes::all);
        StartStep.await("binding admin.host " + admin.host() + ", admin.port " + admin.port(), server.listen());
        LOG.info("the operator's paths are at http://{}:{}", admin.host(), server.actualPort());
    }

    private void accept(HttpConnection connection) {
        HttpIntake.install(connection);
        connection.closeHandler(closed -> connectionCount.decrementAndGet());
        if (connectionCount.incrementAndGet() > MOST_CONNECTIONS) {
            connection.close();
        }
    }
}
