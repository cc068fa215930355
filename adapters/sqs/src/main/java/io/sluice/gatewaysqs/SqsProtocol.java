package io.sluice.gatewaysqs;

import io.sluice.gateway.spi.Endpoint;
import io.sluice.gateway.spi.GatewayProtocol;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gatewaysqs.signature.SignedHead;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Amazon SQS at the gateway's HTTP port: JSON and Query protocol, with the errors, checksums and defaults that SDKs
 * rely on. {@code docs/reference/sqs.md} lists the differences.
 */
public final class SqsProtocol implements GatewayProtocol {
    /** Python escapes every character that is not ASCII, so a message of 1 MiB may take three times that. */
    private static final int MAX_BODY_BYTES = 4 << 20;

    final Directory directory;
    final QueueAdmin admin;
    final LongSupplier nowMs;
    final SequenceNumbers sequences;
    final String publicUrl;
    final BooleanSupplier encrypts;

    /**
     * @param nowMs the time that all nodes agree on
     * @param publicUrl what queue URLs begin with; empty for the address that each client used
     * @param encrypts whether the cluster encrypts new messages at rest
     */
    public SqsProtocol(
            Directory directory, QueueAdmin admin, LongSupplier nowMs, String publicUrl, BooleanSupplier encrypts) {
        this.encrypts = encrypts;
        this.directory = directory;
        this.admin = admin;
        this.nowMs = nowMs;
        this.sequences = new SequenceNumbers(nowMs);
        this.publicUrl = publicUrl.replaceFirst("/$", "");
    }

    @Override
    public String name() {
        return "sqs";
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(new Endpoint.Http(SqsProtocol::isForSqs, MAX_BODY_BYTES));
    }

    /** Also requests without a signature, so that their clients learn what is missing. */
    private static boolean isForSqs(HttpServerRequest request) {
        String query = request.query();
        String type = request.getHeader("Content-Type");
        return request.headers().contains("X-Amz-Target")
                || SignedHead.isSignature(request.getHeader("Authorization"))
                || query != null && (query.startsWith("Action=") || query.contains("&Action="))
                || request.method().equals(HttpMethod.POST)
                        && request.path().equals("/")
                        && type != null
                        && type.startsWith("application/x-www-form-urlencoded");
    }

    @Override
    public LoopProtocol open(LoopServices services) {
        return new SqsLoop(services, this);
    }
}
