package io.sluice.gatewayrocketmq.wire;

import io.sluice.gateway.spi.session.Reservation;
import io.vertx.core.json.JsonObject;
import java.util.Map;

/**
 * What a handler responds.
 *
 * @param room covers what compressed messages in the body have grown to
 */
public record Response(ResponseCode code, String remark, Map<String, String> fields, byte[] body, Reservation room) {
    private static final byte[] NO_BODY = {};

    public static final Response OK = of(Map.of());

    public static Response of(Map<String, String> fields) {
        return new Response(ResponseCode.SUCCESS, "", fields, NO_BODY, Reservation.NONE);
    }

    public static Response of(String field, long value) {
        return of(Map.of(field, Long.toString(value)));
    }

    /** The JSON is compact, since the Go client splits parts of it as text. */
    public static Response of(JsonObject body) {
        return new Response(ResponseCode.SUCCESS, "", Map.of(), body.toBuffer().getBytes(), Reservation.NONE);
    }

    public static Response of(ResponseCode code, String remark) {
        return new Response(code, remark, Map.of(), NO_BODY, Reservation.NONE);
    }

    /** It has the client's version, since Java sends SQL filters only to a broker with a recent one. */
    public Command to(Command request) {
        return new Command(
                code.number,
                request.version(),
                request.opaque(),
                Command.RESPONSE,
                request.binary(),
                remark,
                fields,
                body);
    }
}
