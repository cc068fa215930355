package io.sluice.log.rpc;

/** Thrown if a peer has the wrong identity or sends an invalid message. The connection is then closed. */
final class RefusedPeerException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final RpcRefusals.Reason reason;

    RefusedPeerException(RpcRefusals.Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    RpcRefusals.Reason reason() {
        return reason;
    }
}
