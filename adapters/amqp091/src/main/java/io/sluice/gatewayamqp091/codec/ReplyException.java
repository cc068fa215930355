package io.sluice.gatewayamqp091.codec;

/** What AMQP calls a channel or connection exception: it ends the method, and closes one of the two. */
public final class ReplyException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ReplyCode code;

    ReplyException(ReplyCode code, String reason) {
        super(code + " - " + reason, null, false, false);
        this.code = code;
    }

    public ReplyCode code() {
        return code;
    }
}
