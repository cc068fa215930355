package io.sluice.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.local.LocalNode;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** HTTP requests with a tenant's key and the memory that the node has for its clients. */
class RequestBodiesIT {
    private static final int BODY_BYTES = 900_000;
    private static final Pattern RECEIVED =
            Pattern.compile("(?m)^sluice_gateway_memory_bytes\\{part=\"received\"[^}]*} (\\S+)$");

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    @Test
    void aBodyIsChargedFromItsFirstByteUntilItsClientIsGone(Tenant shop) throws Exception {
        LocalNode node = sluice.cluster().node(0);
        URI address = URI.create(node.http());
        String basic = Base64.getEncoder().encodeToString((shop.name() + ":" + shop.key()).getBytes(UTF_8));
        try (Socket client = new Socket(address.getHost(), address.getPort())) {
            String begun = "PUT /v1/tenants/" + shop.name() + "/groups/orders HTTP/1.1\r\nHost: sluice\r\n"
                    + "Authorization: Basic " + basic + "\r\nContent-Type: application/json\r\nContent-Length: "
                    + BODY_BYTES + "\r\n\r\n{";
            client.getOutputStream().write(begun.getBytes(UTF_8));
            Eventually.holds(() -> receivedBytes(node) >= BODY_BYTES, () -> "the body is not charged");
        }
        Eventually.holds(() -> receivedBytes(node) < BODY_BYTES, () -> "the body is charged for ever");
    }

    private static double receivedBytes(LocalNode node) throws IOException {
        Matcher found = RECEIVED.matcher(node.admin("GET", "/metrics", ""));
        return found.find() ? Double.parseDouble(found.group(1)) : 0;
    }
}
