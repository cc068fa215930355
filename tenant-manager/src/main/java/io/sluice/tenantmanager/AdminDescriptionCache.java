package io.sluice.tenantmanager;

import io.sluice.tenantmanager.rest.AdminDescription;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.jspecify.annotations.Nullable;

/**
 * Caches the admin API's parsed OpenAPI description, which is slow to read, so that several nodes in one JVM read it
 * only once. Safe for any thread.
 */
public final class AdminDescriptionCache {
    private volatile @Nullable AdminDescription description;

    /**
     * Returns the cached description, or reads it. A node never waits for a read that another node has started, because
     * that node may stop before the read completes.
     */
    Future<AdminDescription> get(Vertx vertx) {
        AdminDescription known = description;
        return known != null
                ? Future.succeededFuture(known)
                : AdminDescription.read(vertx).onSuccess(read -> description = read);
    }
}
