package io.sluice.gatewayrocketmq.wire;

import io.sluice.protocol.ErrorCode;

/** Why a request is refused. It is thrown or fails a future, and has no stack trace, since clients cause it. */
public final class Declined extends RuntimeException {
    private static final long serialVersionUID = 1;

    public final ResponseCode code;

    /** Names the cause and the remedy. */
    public final String remark;

    public Declined(ResponseCode code, String remark) {
        super(remark, null, false, false);
        this.code = code;
        this.remark = remark;
    }

    public static Declined of(ErrorCode code, String reason) {
        return new Declined(ResponseCode.of(code), reason);
    }

    public static Declined malformed(String problem) {
        return new Declined(
                ResponseCode.SYSTEM_ERROR,
                "the request is malformed, since " + problem + ": check the client's library");
    }

    public static Declined illegal(String problem) {
        return new Declined(ResponseCode.MESSAGE_ILLEGAL, problem);
    }

    public static Declined unavailable(String problem) {
        return new Declined(ResponseCode.SERVICE_NOT_AVAILABLE, problem);
    }
}
