package io.sluice.gatewaysqs;

import io.sluice.gateway.spi.RequestReceiver;
import io.sluice.gatewaysqs.message.MessageToSend;
import io.sluice.gatewaysqs.queue.QueueNames;
import io.sluice.gatewaysqs.queue.ShownEncryption;
import io.sluice.gatewaysqs.signature.SignedHead;
import io.sluice.gatewaysqs.wire.Call;
import io.sluice.gatewaysqs.wire.Checked;
import io.sluice.gatewaysqs.wire.Fault;
import io.sluice.gatewaysqs.wire.Fault.Code;
import io.sluice.gatewaysqs.wire.Parameters;
import io.sluice.gatewaysqs.wire.WireProtocol;
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.KnownKey;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.security.MessageDigest;

/**
 * A request until its signature is checked: hashes the body as it arrives. <em>Confined to:</em> the connection's event
 * loop.
 */
final class SignedRequest implements RequestReceiver {
    private final SqsLoop loop;
    private final HttpServerRequest request;
    private final Reply reply;
    private final SignedHead head;
    private final MessageDigest hash = SignedHead.sha256();

    SignedRequest(SqsLoop loop, HttpServerRequest request, Reply reply, SignedHead head) {
        this.loop = loop;
        this.request = request;
        this.reply = reply;
        this.head = head;
    }

    @Override
    public void read(Buffer part) {
        loop.meters.bytesIn().add(part.length());
        hash.update(part.getBytes());
    }

    @Override
    public void end(Buffer body) {
        Credential.Signature credential = new Credential.Signature(
                head.accessKeyId(), head.scope(), head.stringToSign(hash.digest()), head.signature());
        AuthResult result = loop.directory.authenticate(credential);
        KnownKey key = loop.directory.signingKey(head.accessKeyId());
        if (result instanceof AuthResult.Refused refused) {
            reply.refuse(fault(refused));
        } else if (result instanceof AuthResult.Granted granted && key != null) {
            serve(credential, granted, key, body);
        }
    }

    private static Fault fault(AuthResult.Refused refused) {
        return refused.code() == ErrorCode.UNAUTHENTICATED
                ? new Fault(
                        Code.SIGNATURE_DOES_NOT_MATCH,
                        "The request signature we calculated does not match the signature you provided. Check your"
                                + " secret access key, and that proxies pass the Host header on.")
                : Fault.of(refused.code(), refused.message());
    }

    private void serve(Credential.Signature credential, AuthResult.Granted granted, KnownKey key, Buffer body) {
        Principal principal = granted.principal();
        if (!loop.services.proven(request, principal.tenantId())) {
            reply.refuseUnread(new Fault(
                    Code.REQUEST_THROTTLED,
                    "The node has no capacity for another connection of this tenant. Use fewer"
                            + " connections, or another node."));
            return;
        }
        Checked<Call> read = WireProtocol.of(request.headers()).read(request.headers(), request.uri(), body);
        if (read.fault() != null) {
            reply.refuse(read.fault());
            return;
        }
        TenantView tenant = loop.directory.tenant(principal.tenantId());
        if (tenant == null) {
            reply.refuse(new Fault(Code.ACCESS_DENIED, "The tenant was deleted."));
            return;
        }
        SqsRequest signed = new SqsRequest(
                read.get().action(),
                new Parameters(read.get().parameters()),
                reply,
                loop.session(
                        credential, granted.secretId(), request.remoteAddress().hostAddress()),
                new QueueAdmin.Caller(principal, request.remoteAddress().hostAddress()),
                head.accessKeyId(),
                tenant,
                new QueueNames(tenant.account(), key.group(), tenant.groups().keySet()),
                head.region(),
                base(),
                new ShownEncryption(loop.encrypts.getAsBoolean(), request.getHeader("User-Agent")),
                traceHeader());
        IgnoredParameters.reportOnSuccess(signed, read.get().parameters());
        loop.serve(signed);
    }

    /** Tracing agents add it to requests without the client's doing, so a wrong one is not the client's fault. */
    private String traceHeader() {
        String header = request.getHeader("X-Amzn-Trace-Id");
        return header != null && MessageToSend.isTraceHeader(header) ? header : "";
    }

    private String base() {
        if (!loop.publicUrl.isEmpty()) {
            return loop.publicUrl;
        }
        boolean secure = request.isSSL() || "https".equals(request.getHeader("X-Forwarded-Proto"));
        return (secure ? "https://" : "http://") + request.getHeader("Host");
    }
}
