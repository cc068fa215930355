package io.sluice.protocols;

import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.testkit.SluiceExtension;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives each test a new {@link Account}, on nodes that all test classes of the JVM share.
 *
 * <p>A test gets the one node, or with {@link InCluster} the three. Killed nodes start again before the next test.
 * A test class fails if the one node has leaked a buffer meanwhile. The cluster ends with the first class that does
 * not need it ({@link ClusterClassesFirst}).
 */
public final class SharedNodes implements ParameterResolver, AfterAllCallback {
    public static final SpanCollector SPANS = new SpanCollector();

    /** The one address of Kafka's TLS port in the cluster. */
    public static final TcpBalancer BALANCER = new TcpBalancer();

    /** The same for RocketMQ's TLS port. */
    public static final TcpBalancer ROCKETMQ_BALANCER = new TcpBalancer();

    /** The same for Pulsar's port. The nodes need not know it. */
    public static final TcpBalancer PULSAR_BALANCER = new TcpBalancer();

    /** Vert.x encrypts each TLS key for a store in memory, with 10,000 rounds by default. */
    private static final List<String> CHEAP_KEY_STORE = List.of("-Dkeystore.pkcs12.keyPbeIterationCount=1");

    /** Otherwise the balance could move a leader between a test's choice of a node and the kill. */
    private static final List<String> LEADERS_STAY = List.of("--cluster-balance-after-ms=1h");

    private static final List<String> PLAIN = List.of(
            "--amqp-port=0", "--mqtt-port=0", "--kafka-port=0", "--log-shards=2", "--gateway-connect-timeout-ms=60s");
    private static final SluiceExtension NODE = SluiceExtension.nodes(
            1,
            spec -> spec.withFlags(PLAIN)
                    .withFlags(SPANS.flags())
                    .withFlags(List.of("--amqp-tls-port=0", "--mqtt-tls-port=0", "--gateway-tls-ports=dedicated"))
                    .withFlags(List.of("--kafka-tls-port=0", "--gateway-tls-client-certificates=tcp"))
                    .withFlags(List.of("--rocketmq-port=0", "--pulsar-port=0", "--pulsar-tls-port=0"))
                    .withFlags(NodeTls.flags())
                    .withJvmFlags(CHEAP_KEY_STORE)
                    .withJvmFlags(BufferLeaks.JVM_FLAGS));
    private static final AtomicInteger TENANT_COUNT = new AtomicInteger();
    private static final BufferLeaks LEAKS = new BufferLeaks();

    /** Null while no cluster runs. */
    private static SluiceExtension cluster;

    private static SluiceExtension newCluster() {
        return SluiceExtension.nodes(
                3,
                spec -> spec.withFlags(PLAIN)
                        .withFlags(SPANS.flags())
                        .withFlags(
                                List.of("--kafka-tls-port=0", "--kafka-tls-advertised-address=" + BALANCER.address()))
                        .withFlags(List.of(
                                "--rocketmq-tls-port=0",
                                "--rocketmq-tls-advertised-address=" + ROCKETMQ_BALANCER.address()))
                        .withFlags(List.of("--pulsar-port=0", "--gateway-tls-ports=dedicated"))
                        .withFlags(LEADERS_STAY)
                        .withFlags(NodeTls.flags())
                        .withJvmFlags(CHEAP_KEY_STORE));
    }

    private static LocalCluster nodesFor(ExtensionContext context) {
        if (!context.getTags().contains(InCluster.TAG)) {
            NODE.beforeAll(context.getRoot());
            return NODE.cluster();
        }
        if (cluster == null) {
            SluiceExtension started = newCluster();
            started.beforeAll(context.getRoot());
            cluster = started;
        }
        return cluster.cluster();
    }

    /** Three idle nodes take a fifth of a core. */
    private static void endCluster() {
        if (cluster != null) {
            cluster.cluster().nodes().forEach(LocalNode::kill);
            cluster = null;
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        if (!ClusterClassesFirst.needsCluster(context.getRequiredTestClass())) {
            endCluster();
        }
        NODE.beforeAll(context.getRoot());
        LEAKS.assertNone(NODE.cluster().node(0));
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Account.class;
    }

    @Override
    public Account resolveParameter(ParameterContext parameter, ExtensionContext context) {
        try {
            Account account = new Account(nodesFor(context), "t" + TENANT_COUNT.incrementAndGet());
            context.getStore(ExtensionContext.Namespace.GLOBAL).put(account, account);
            return account;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
