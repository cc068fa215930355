package io.sluice.gatewayeventbus;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.Wire;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.TextHeap;
import io.sluice.protocol.frame.Features;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.Verdict;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Logs one client in by its URL, its certificate, or the header {@code authorization} of a frame. */
final class BridgeLogin {
    static final String REMEDY = "send the header authorization with 'Basic ' and TENANT:KEY in base64,"
            + " or open a WebSocket with ?tenant=TENANT&key=KEY";

    private static final String BEARER = "Bearer ";

    private final BridgeConnection client;

    /** Clients repeat the header in each frame. Only a new value is checked. */
    private String checked = "";

    /** Of the URL, for a Bearer token or a certificate. */
    private String tenant = "";

    BridgeLogin(BridgeConnection client) {
        this.client = client;
    }

    /** Does nothing if the URL has no secret. */
    void byUrl(String uri) {
        Map<String, List<String>> query;
        try {
            query = new QueryStringDecoder(uri).parameters();
        } catch (IllegalArgumentException malformed) {
            client.refuseLogin("the query of the URL is malformed: percent-encode its values");
            return;
        }
        tenant = query.getOrDefault("tenant", List.of("")).get(0);
        if (query.containsKey("key")) {
            open(new Credential.Key(tenant, query.get("key").get(0)));
        } else if (query.containsKey("authorization")) {
            open(credential(query.get("authorization").get(0)));
        }
    }

    /**
     * @throws BridgeFailure if the frame must not be served in the name of this connection's login
     * @throws Refusal if that cannot be checked now
     */
    void byFrame(BridgeFrame frame) {
        String header = frame.authorization;
        if (client.gateway.isLoggedIn()) {
            if (header != null && !header.equals(checked)) {
                renew(header);
            }
        } else if (header != null) {
            open(credential(header));
            remember(header);
        } else if (!"ping".equals(frame.type) && !client.wire.certificates().isEmpty()) {
            open(new Credential.Key(tenant, ""));
        }
    }

    private Credential.@Nullable Key credential(String header) {
        return header.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? new Credential.Key(tenant, header.substring(BEARER.length()).strip())
                : Credential.Key.ofBasic(header);
    }

    private void open(Credential.@Nullable Key key) {
        if (key == null) {
            client.refuseLogin("the authorization is neither Basic nor Bearer: " + REMEDY);
            return;
        }
        if (key.tenant().isEmpty() && !key.secret().isEmpty()) {
            client.refuseLogin("the login names no tenant; a JWT takes the place of the API key: " + REMEDY);
            return;
        }
        // A WebSocket answers the node's pings by itself, also in a hidden tab.
        int silenceMs = client.transport == BridgeTransport.TCP ? 0 : client.core.silenceMs(0);
        long features = Features.SETTLED | Features.REPLIES | Features.SUBSCRIPTION_OPTIONS;
        client.gateway.logIn(
                new Login(key, "", silenceMs, features, new byte[0]),
                client.loop.directory().version());
        if (!client.gateway.isLoggedIn()) {
            // The refusal of a wrong key comes late. No further key is tried meanwhile.
            client.stopReading();
        }
    }

    /** A newer JWT or secret of the same login prolongs the connection. A wrong one changes nothing. */
    private void renew(String header) {
        Credential.Key key = credential(header);
        if (key != null) {
            Principal own = client.gateway.caller().key();
            boolean foreign =
                    !key.tenant().isEmpty() && !key.tenant().split("/", 2)[0].equals(own.tenant());
            Verdict.Refused no = !foreign && client.core.renew(key.secret()) instanceof Verdict.Refused it ? it : null;
            ErrorCode refused = no == null ? null : no.code();
            if (foreign || refused == ErrorCode.FORBIDDEN) {
                throw BridgeFailure.of(
                        ErrorCode.FORBIDDEN,
                        "this connection has the login '" + own.label()
                                + "': open another connection for another API key");
            } else if (refused == ErrorCode.QUOTA_EXCEEDED) {
                // It is of this login. The next frame tries again whether there is room for it.
                return;
            } else if (no != null && no.code().retryable()) {
                throw Refusal.of(no);
            }
        }
        remember(header);
    }

    private void remember(String header) {
        if (client.gateway.isLoggedIn() && header.length() <= Wire.MAX_BYTES_BEFORE_LOGIN) {
            client.core.heap().add(2L * (TextHeap.bytes(header) - TextHeap.bytes(checked)));
            checked = header;
        }
    }
}
