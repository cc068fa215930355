package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.NetClient;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeedLookupIT {
    @ParameterizedTest
    @CsvSource({"5, true", "1, false"})
    void aNameWithFewDotsIsFirstLookedUpInTheSearchDomain(int ndots, boolean searched) throws Exception {
        try (DatagramSocket dns = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"))) {
            dns.setSoTimeout(60_000);
            var lookup = SeedLookup.options("# search old\nsearch cluster.test ; why\noptions edns0 ndots:" + ndots)
                    .addServer("127.0.0.1:" + dns.getLocalPort());
            Vertx vertx = Vertx.vertx(new VertxOptions().setAddressResolverOptions(lookup));
            try {
                NetClient net = vertx.createNetClient();
                net.connect(7610, "sluice.queues.test");
                DatagramPacket query = new DatagramPacket(new byte[512], 512);
                dns.receive(query);
                net.close();

                String asked = new String(query.getData(), StandardCharsets.ISO_8859_1);
                assertThat(asked).contains("queues");
                assertThat(asked.contains("cluster")).isEqualTo(searched);
            } finally {
                vertx.close().await();
            }
        }
    }
}
