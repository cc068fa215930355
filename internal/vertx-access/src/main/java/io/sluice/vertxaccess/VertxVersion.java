package io.sluice.vertxaccess;

/** Checks which Vert.x is on the class path. It names no type of Vert.x, so it loads beside any version. */
public final class VertxVersion {
    private VertxVersion() {}

    /** @throws IllegalStateException if Vert.x is older than 5 */
    public static void require() {
        if (VertxVersion.class.getResource("/io/vertx/core/impl/ContextInternal.class") != null) {
            throw new IllegalStateException("Sluice's client needs Vert.x 5, but the class path has Vert.x 4 or older:"
                    + " upgrade io.vertx:vertx-core, for example by importing io.sluice:sluice-bom.");
        }
    }
}
