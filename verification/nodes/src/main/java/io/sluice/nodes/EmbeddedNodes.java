package io.sluice.nodes;

import io.sluice.app.EmbeddedProcess;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.local.NodeLauncher;
import io.sluice.testkit.Tenant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A node or a cluster in the test's JVM, on real sockets and files. In a static field with {@code @RegisterExtension}
 * it serves the whole class; otherwise each test gets new nodes. A parameter {@link Tenant} is a new tenant.
 *
 * <p>Clusters that run at the same time need different names. All nodes share the heap and their log output, and cannot
 * be frozen. A killed node writes nothing more to its logs, but a killed leader may still ask a follower to take over.
 * A busy machine causes no elections among them ({@link ElectionTimeouts}).
 */
public final class EmbeddedNodes implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {
    /** Ignores the heap, the class path and the JVM's flags. */
    public static final NodeLauncher LAUNCHER = (spec, logFile) -> {
        List<String> arguments =
                new ArrayList<>(List.of("up", "--data", spec.data().toString()));
        arguments.addAll(spec.flags());
        return EmbeddedProcess.start(arguments, logFile);
    };

    private static final Duration READY = Duration.ofSeconds(120);

    static {
        ElectionTimeouts.watch();
    }

    private final int count;
    private final String[] flags;
    private @Nullable LocalCluster running;
    private int tenantCount;

    /** @param flags of {@code ./sluice up} */
    public EmbeddedNodes(int count, String... flags) {
        this.count = count;
        this.flags = flags;
    }

    /** Starts nodes on a folder of the test, which must end them. */
    public static LocalCluster start(int count, Path data, String... flags) throws IOException {
        return LocalCluster.start(small(count, data, flags), READY, LAUNCHER);
    }

    /** Small nodes, as those of the test kit. */
    public static LocalCluster.Spec small(int count, Path data, String... flags) {
        return LocalCluster.Spec.of(data, "256m", count)
                .withFlags(List.of("--log-segment-bytes", "16MB", "--log-tail-cache-bytes", "8MB"))
                .withFlags(List.of(flags));
    }

    public LocalCluster cluster() {
        return Objects.requireNonNull(running, "no node runs: register this extension with @RegisterExtension");
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        Path folder = Files.createTempDirectory("sluice-test-");
        running = start(count, folder.resolve("data"), flags);
        context.getStore(ExtensionContext.Namespace.GLOBAL).put(this, (AutoCloseable) () -> end(folder));
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        if (running == null) {
            beforeAll(context);
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Tenant.class;
    }

    @Override
    public Tenant resolveParameter(ParameterContext parameter, ExtensionContext context) {
        try {
            Tenant tenant = Tenant.make(cluster(), "test-" + ++tenantCount);
            context.getStore(ExtensionContext.Namespace.GLOBAL).put(tenant, tenant);
            return tenant;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void end(Path folder) throws IOException {
        cluster().nodes().forEach(LocalNode::kill);
        running = null;
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
