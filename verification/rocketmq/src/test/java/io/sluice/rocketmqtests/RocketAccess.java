package io.sluice.rocketmqtests;

import io.sluice.local.LocalCluster;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.remoting.RPCHook;

/**
 * What an application changes to use Sluice instead of RocketMQ. Its clients are not started yet.
 *
 * @param address of the name server: a node's port for RocketMQ
 */
record RocketAccess(String address, String accessKeyId, String secret) {
    /** The queue group of the keys. */
    static final String GROUP = "rocket";

    static {
        // The client reads these when its classes load. By default it writes into the home directory.
        String directory = Path.of("target", "rocketmq-client").toAbsolutePath().toString();
        System.setProperty("rocketmq.log.root", directory);
        System.setProperty("rocketmq.client.logRoot", directory);
        System.setProperty("rocketmq.client.localOffsetStoreDir", directory);
        // It includes the TLS handshake, which is slow in cold JVMs on a busy machine.
        System.setProperty("com.rocketmq.remoting.client.connect.timeout", "20000");
    }

    /** Creates a tenant on the plan {@code standard}, and a key that may do everything. */
    static RocketAccess make(LocalCluster cluster, String tenant) throws IOException {
        cluster.node(0).admin("PUT", "/v1/tenants/" + tenant, """
                {"plan": "standard", "groups": [{"name": "rocket"}]}""");
        return addKey(cluster, tenant, "all", "publish:*/*", "consume:*/*", "manage:*/*");
    }

    static RocketAccess addKey(LocalCluster cluster, String tenant, String name, String... permissions)
            throws IOException {
        JsonObject key = JsonObject.of(
                "name",
                name,
                "permissions",
                JsonArray.of((Object[]) permissions),
                "signing",
                JsonObject.of("group", GROUP));
        JsonObject made =
                new JsonObject(cluster.node(0).admin("POST", "/v1/tenants/" + tenant + "/keys", key.encode()));
        return new RocketAccess(
                cluster.node(0).address("rocketmq"),
                made.getJsonObject("signing").getString("accessKeyId"),
                made.getString("key"));
    }

    RocketAccess at(String otherAddress) {
        return new RocketAccess(otherAddress, accessKeyId, secret);
    }

    RPCHook hook() {
        return new AclClientRPCHook(new SessionCredentials(accessKeyId, secret));
    }

    /** Gives the client the address, and a connection of its own. */
    <T extends ClientConfig> T configure(T client) {
        client.setNamesrvAddr(address);
        client.setInstanceName(UUID.randomUUID().toString());
        return client;
    }

    DefaultMQProducer producer(String group) {
        return configure(new DefaultMQProducer(group, hook()));
    }

    /** It also gets the messages that were sent before it starts. */
    DefaultMQPushConsumer pushConsumer(String group) {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group, hook(), new AllocateMessageQueueAveragely());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        return configure(consumer);
    }
}
