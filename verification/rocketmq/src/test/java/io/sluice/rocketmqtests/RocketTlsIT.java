package io.sluice.rocketmqtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.testkit.SluiceExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The Java client at the port with TLS. By default, it accepts any certificate. */
class RocketTlsIT {
    @RegisterExtension
    static final SluiceExtension SLUICE = SluiceExtension.nodes(1, flags());

    private static String[] flags() {
        try {
            Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "tls");
            Path file = directory.resolve("node.p12");
            Process keytool = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "keytool")
                                    .toString(),
                            "-genkeypair",
                            "-alias",
                            "node",
                            "-keyalg",
                            "EC",
                            "-dname",
                            "CN=localhost",
                            "-storepass",
                            "secret",
                            "-keystore",
                            file.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("output").toFile())
                    .start();
            assertThat(keytool.onExit().join().exitValue()).isZero();
            KeyStore store = KeyStore.getInstance(file.toFile(), "secret".toCharArray());
            return new String[] {
                "--rocketmq-port=0",
                "--rocketmq-tls-port=0",
                "--gateway-tls-ports=dedicated",
                // The first TLS handshake of two JVMs can take longer than the default on a busy machine.
                "--gateway-connect-timeout-ms=60s",
                "--gateway-tls-cert="
                        + pem(
                                directory.resolve("cert.pem"),
                                "CERTIFICATE",
                                store.getCertificate("node").getEncoded()),
                "--gateway-tls-key="
                        + pem(
                                directory.resolve("key.pem"),
                                "PRIVATE KEY",
                                store.getKey("node", "secret".toCharArray()).getEncoded())
            };
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("no certificate could be made", e);
        }
    }

    private static Path pem(Path file, String kind, byte[] content) throws IOException {
        String text = Base64.getMimeEncoder().encodeToString(content);
        return Files.writeString(file, "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n");
    }

    @Test
    void routesNameThePortWithTls() throws Exception {
        RocketAccess access = RocketAccess.make(SLUICE.cluster(), "acme")
                .at(SLUICE.cluster().node(0).address("rocketmqs"));
        DefaultMQProducer producer = access.producer("writers");
        producer.setUseTLS(true);
        producer.setSendMsgTimeout(20_000);
        producer.setMqClientApiTimeout(20_000);
        Received received = new Received();
        DefaultMQPushConsumer consumer = access.pushConsumer("billing");
        consumer.setUseTLS(true);
        consumer.subscribe("Orders", "*");
        consumer.registerMessageListener(received);
        try {
            producer.start();
            producer.send(new Message("Orders", "hello".getBytes(UTF_8)));
            consumer.start();
            assertThat(received.texts(1)).containsExactly("hello");
        } finally {
            consumer.shutdown();
            producer.shutdown();
        }
    }
}
