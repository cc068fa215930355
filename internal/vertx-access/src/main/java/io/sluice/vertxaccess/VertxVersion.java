package io.sluice.vertxaccess;

import java.net.URL;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Checks which Vert.x and Netty are on the class path. It names no type of theirs, so it loads beside any. */
public final class VertxVersion {
    private VertxVersion() {}

    /** @throws IllegalStateException if Vert.x is older than 5, or Netty is older than 4.2 */
    public static void require() {
        refuse("Vert.x 5", "Vert.x 4 or older", find("/io/vertx/core/impl/ContextInternal.class"));
        // A build may choose the version of each jar of Netty by itself.
        requireNetty("io.netty.util.concurrent.EventExecutor", "ThreadAwareExecutor");
        requireNetty("io.netty.channel.nio.NioEventLoopGroup", "IoEventLoopGroup");
    }

    /**
     * Looks at the class that is loaded, since an old jar may hide a new one.
     *
     * @param newInterface the simple name of an interface that the class has since Netty 4.2
     */
    private static void requireNetty(String className, String newInterface) {
        Class<?> type;
        try {
            type = Class.forName(className, false, VertxVersion.class.getClassLoader());
        } catch (ClassNotFoundException removedOrStripped) {
            return;
        }
        if (!has(type, newInterface)) {
            refuse("Netty 4.2", "Netty 4.1 or older", find("/" + className.replace('.', '/') + ".class"));
        }
    }

    private static boolean has(@Nullable Class<?> type, String anInterface) {
        return type != null
                && (Arrays.stream(type.getInterfaces())
                                .map(Class::getSimpleName)
                                .anyMatch(anInterface::equals)
                        || has(type.getSuperclass(), anInterface));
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
