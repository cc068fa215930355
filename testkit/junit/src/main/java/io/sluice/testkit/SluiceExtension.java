package io.sluice.testkit;

import io.sluice.local.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Starts Sluice for JUnit tests, each node in a JVM of its own and on free ports of this machine.
 *
 * <ul>
 *   <li>{@code @ExtendWith(SluiceExtension.class)}: one node, which all such test classes of a run share. Its
 *       ports for AMQP, MQTT, Kafka, RocketMQ and Pulsar are open.
 *   <li>{@code @RegisterExtension static final SluiceExtension sluice = SluiceExtension.nodes(3)}: nodes for this test
 *       class alone, which it may kill. Without {@code static}, each test gets new ones.
 * </ul>
 *
 * <p>Tests take a {@link Tenant} as parameter, each a new one, so that they do not see each other's messages. They can
 * also take the {@link LocalCluster}. Clients, nodes and data are gone when the tests are through, also after a failure
 * or Ctrl-C.
 */
public final class SluiceExtension implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(SluiceExtension.class);
    private static final Set<Class<?>> PARAMETERS = Set.of(Tenant.class, LocalCluster.class);

    /**
     * One flag for each constant of {@code BrokerProtocol}, which this published module cannot import.
     * {@code AdaptersTest} reads the field by its name, and compares the two.
     */
    private static final List<String> OPEN_PORTS =
            List.of("--amqp-port=0", "--mqtt-port=0", "--kafka-port=0", "--rocketmq-port=0", "--pulsar-port=0");

    private final int count;
    private final UnaryOperator<LocalCluster.Spec> change;
    private final boolean shared;
    private @Nullable RunningNodes running;

    /** One node for all test classes of the run that say {@code @ExtendWith(SluiceExtension.class)}. */
    public SluiceExtension() {
        this(1, spec -> spec.withFlags(OPEN_PORTS), true);
    }

    private SluiceExtension(int count, UnaryOperator<LocalCluster.Spec> change, boolean shared) {
        this.count = count;
        this.change = change;
        this.shared = shared;
    }

    /**
     * Nodes for one test class or test.
     *
     * @param count 1, or 3 and more for a cluster
     * @param flags of {@code ./sluice up}, for example {@code "--log-shards", "4"}
     */
    public static SluiceExtension nodes(int count, String... flags) {
        return nodes(count, spec -> spec.withFlags(List.of(flags)));
    }

    /** The same, started in any other way, for example with a larger heap. */
    public static SluiceExtension nodes(int count, UnaryOperator<LocalCluster.Spec> change) {
        return new SluiceExtension(count, change, false);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        start(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        start(context);
    }

    /** Stores look in those around them first: nodes of a class serve its tests and nested classes, too. */
    private RunningNodes start(ExtensionContext context) {
        ExtensionContext scope = shared ? context.getRoot() : context;
        RunningNodes nodes = Objects.requireNonNull(scope.getStore(NAMESPACE)
                .getOrComputeIfAbsent(shared ? getClass() : this, key -> started(), RunningNodes.class));
        running = nodes;
        return nodes;
    }

    private RunningNodes started() {
        try {
            return RunningNodes.start(count, change);
        } catch (IOException e) {
            throw new UncheckedIOException("Sluice did not start: " + e.getMessage(), e);
        }
    }

    /** The nodes, from the first {@code @BeforeAll} or {@code @BeforeEach} on. */
    public LocalCluster cluster() {
        if (running == null) {
            throw new IllegalStateException(
                    "no node runs yet: register this extension with @RegisterExtension, and use it in tests");
        }
        return running.cluster();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return PARAMETERS.contains(parameter.getParameter().getType());
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        RunningNodes nodes = start(context);
        if (parameter.getParameter().getType() == LocalCluster.class) {
            return nodes.cluster();
        }
        try {
            Tenant tenant = nodes.newTenant();
            context.getStore(NAMESPACE).put(tenant, tenant);
            return tenant;
        } catch (IOException e) {
            throw new UncheckedIOException("the tenant could not be created: " + e.getMessage(), e);
        }
    }
}
