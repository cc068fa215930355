package io.sluice.gateway.spi;

import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;

/**
 * Serves every HTTP request that no protocol accepts. The module {@code app} implements it with the admin API, health
 * checks and metrics. It is called on the connection's event loop, and must write its response there.
 */
@FunctionalInterface
public interface HttpRoutes extends Handler<HttpServerRequest> {}
