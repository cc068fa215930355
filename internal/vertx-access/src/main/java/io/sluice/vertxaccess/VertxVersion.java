package io.sluice.vertxaccess;

import java.net.URL;
import org.jspecify.annotations.Nullable;

/** Checks which Vert.x and Netty are on the class path. It names no type of theirs, so it loads beside any. */
public final class VertxVersion {
    private VertxVersion() {}

    /** @throws IllegalStateException if Vert.x is older than 5, or Netty is older than 4.2 */
    public static void require() {
        refuse("Vert.x 5", "Vert.x 4 or older", find("/io/vertx/core/impl/ContextInternal.class"));
        // A build may choose the version of each jar of Netty by itself.
        if (find("/io/netty/channel/IoHandler.class") == null) {
            refuse("Netty 4.2", "Netty 4.1 or older", find("/io/netty/channel/Channel.class"));
        }
        if (find("/io/netty/util/concurrent/ThreadAwareExecutor.class") == null) {
            refuse("Netty 4.2", "Netty 4.1 or older", find("/io/netty/util/concurrent/EventExecutor.class"));
        }
    }

    private static @Nullable URL find(String classFile) {
        return VertxVersion.class.getResource(classFile);
    }

    /** @param oldClass null if the class path has no old version */
    private static void refuse(String needed, String found, @Nullable URL oldClass) {
        if (oldClass != null) {
            String jar = oldClass.getPath().replaceFirst("^.*/([^/]+)!/[^!]*$", "$1");
            throw new IllegalStateException("Sluice's client needs " + needed + ", but the class path has " + found
                    + " (" + jar + "). Replace io.sluice:sluice-client with io.sluice:sluice-client-shaded, whose"
                    + " SluiceClient has its own Vert.x and Netty. The Spring starter and the test kit also have"
                    + " artifacts that end in -shaded. If the application can upgrade both libraries, import"
                    + " io.sluice:sluice-bom before other BOMs instead.");
        }
    }
}
