import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Properties;
import org.apache.rocketmq.auth.config.AuthConfig;
import org.apache.rocketmq.broker.BrokerController;
import org.apache.rocketmq.common.BrokerConfig;
import org.apache.rocketmq.common.MQVersion;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.namesrv.NamesrvConfig;
import org.apache.rocketmq.namesrv.NamesrvController;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyServerConfig;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.store.DefaultMessageStore;
import org.apache.rocketmq.store.config.MessageStoreConfig;
import org.apache.rocketmq.store.ha.DefaultHAService;

/**
 * Runs a name server and a broker of RocketMQ on free ports of loopback, until its input ends.
 *
 * <p>The arguments are settings of the broker, as NAME=VALUE. All files go below {@code user.home}. It prints "ready"
 * and the name server's address. An input line "TOPIC QUEUES" creates a topic, and is answered with "created".
 */
final class RocketMqNode {
    private static final String LOOPBACK = "127.0.0.1";

    private RocketMqNode() {}

    public static void main(String[] arguments) {
        try {
            // The name server reads a registration by the version in its header.
            System.setProperty(RemotingCommand.REMOTING_VERSION_KEY, "" + MQVersion.CURRENT_VERSION);
            Properties settings = new Properties();
            settings.load(new StringReader(String.join("\n", arguments)));
            String nameServer = startNameServer();
            BrokerController broker = startBroker(nameServer, settings);
            System.out.println("ready " + nameServer);
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(line -> createTopic(broker, line.split(" ")));
        } catch (Exception | LinkageError e) {
            e.printStackTrace();
        }
        Runtime.getRuntime().halt(0);
    }

    private static String startNameServer() throws Exception {
        NettyServerConfig port = freePort();
        NamesrvController nameServer = new NamesrvController(new NamesrvConfig(), port, withoutProbes());
        if (!nameServer.initialize()) {
            throw new IllegalStateException("The name server did not initialize.");
        }
        nameServer.start();
        return LOOPBACK + ":" + port.getListenPort();
    }

    private static BrokerController startBroker(String nameServer, Properties settings) throws Exception {
        BrokerConfig config = new BrokerConfig();
        config.setNamesrvAddr(nameServer);
        config.setBrokerName("peer");
        config.setBrokerIP1(LOOPBACK);
        config.setBrokerIP2(LOOPBACK);
        MessageStoreConfig store = new MessageStoreConfig();
        List.of(config, store).forEach(each -> MixAll.properties2Object(settings, each));
        AuthConfig logins = new AuthConfig();
        logins.setConfigName(config.getBrokerName());
        logins.setAuthConfigPath(store.getStorePathRootDir() + "/config");
        BrokerController broker = new BrokerController(config, freePort(), new NettyClientConfig(), store, logins);
        if (!broker.initialize()) {
            throw new IllegalStateException("The broker did not initialize.");
        }
        closeReplicationPort((DefaultMessageStore) broker.getMessageStore());
        broker.start();
        // The broker registers only with a name server that it has probed.
        while (broker.getBrokerOuterAPI()
                .getRemotingClient()
                .getAvailableNameSrvList()
                .isEmpty()) {
            Thread.sleep(20);
        }
        broker.registerBrokerAll(true, false, true);
        return broker;
    }

    /** The port for replicas would listen on all interfaces, and has no setting for its address. */
    private static void closeReplicationPort(DefaultMessageStore store) throws ReflectiveOperationException {
        Field service = DefaultMessageStore.class.getDeclaredField("haService");
        service.setAccessible(true);
        service.set(store, new DefaultHAService() {
            @Override
            public void start() {}
        });
    }

    private static NettyServerConfig freePort() {
        NettyServerConfig server = new NettyServerConfig();
        server.setBindAddress(LOOPBACK);
        server.setListenPort(0);
        return server;
    }

    /** The name server would probe its own port at the machine's outer address. */
    private static NettyClientConfig withoutProbes() {
        NettyClientConfig client = new NettyClientConfig();
        client.setScanAvailableNameSrv(false);
        return client;
    }

    private static void createTopic(BrokerController broker, String[] words) {
        int queueCount = Integer.parseInt(words[1]);
        broker.getTopicConfigManager().updateTopicConfig(new TopicConfig(words[0], queueCount, queueCount));
        broker.registerBrokerAll(true, false, true);
        System.out.println("created");
    }
}
