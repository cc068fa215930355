import java.io.File;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;

/**
 * Runs Artemis on loopback until its input ends. Arguments: its data folder, its port, and its journal's timeout in ns.
 */
final class ArtemisNode {
    private ArtemisNode() {}

    public static void main(String[] arguments) throws Exception {
        Configuration settings = new ConfigurationImpl()
                .setSecurityEnabled(false)
                .setJMXManagementEnabled(false)
                .setJournalBufferTimeout_NIO(Integer.parseInt(arguments[2]))
                .setJournalPoolFiles(10)
                .addAcceptorConfiguration("amqp", "tcp://127.0.0.1:" + arguments[1] + "?protocols=AMQP");
        settings.setBrokerInstance(new File(arguments[0]));
        new EmbeddedActiveMQ().setConfiguration(settings).start();
        System.out.println("ready");
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }
}
