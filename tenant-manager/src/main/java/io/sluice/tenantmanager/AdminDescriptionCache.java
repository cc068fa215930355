package io.sluice.tenantmanager;

import io.sluice.tenantmanager.rest.AdminDescription;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.jspecify.annotations.Nullable;

/** Lets the nodes of one JVM share the OpenAPI description, which is slow to read. Safe for any thread. */
public final class AdminDescriptionCache {
    private volatile @Nullable AdminDescription description;

    /** No node waits for another's reading, since that node may end first. */
    Future<AdminDescription> get(Vertx vertx) {
        AdminDescription known = description;
        return known != null
                ? Future.succeededFuture(known)
                : AdminDescription.read(vertx).onSuccess(read -> description = read);
    }
}
