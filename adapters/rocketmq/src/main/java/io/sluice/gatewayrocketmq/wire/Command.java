package io.sluice.gatewayrocketmq.wire;

import io.sluice.protocol.TextHeap;
import io.vertx.core.buffer.Buffer;
import java.util.Map;

/**
 * One frame of the Remoting protocol. The getters of fields throw {@link Declined} for a missing or malformed one.
 *
 * @param opaque pairs a response with its request
 * @param binary whether its header is binary, and not JSON
 * @param body not copied, must not be altered
 */
public record Command(
        int code,
        int version,
        int opaque,
        int flag,
        boolean binary,
        String remark,
        Map<String, String> fields,
        byte[] body) {
    public static final int RESPONSE = 1;
    public static final int ONE_WAY = 2;

    /** For all requests but sends. A parsed body takes many times its size. */
    private static final int MAX_JSON_BYTES = 512 << 10;

    /** The heap of an entry of a map and of its two strings, without their characters. */
    private static final int ENTRY_HEAP_BYTES = 128;

    /** Returns the heap that the fields of a header, or the properties of a message, take. */
    public static long heapBytes(Map<String, String> entries) {
        return (long) ENTRY_HEAP_BYTES * entries.size()
                + TextHeap.sum(entries.keySet())
                + TextHeap.sum(entries.values());
    }

    public long headerHeapBytes() {
        return TextHeap.bytes(remark) + heapBytes(fields);
    }

    public boolean isResponse() {
        return (flag & RESPONSE) != 0;
    }

    public boolean isOneWay() {
        return (flag & ONE_WAY) != 0;
    }

    /** Returns what a response needs of this request, so that an open request does not keep the rest in memory. */
    public Command head() {
        return new Command(code, version, opaque, flag, binary, "", Map.of(), new byte[0]);
    }

    public String text(String name) {
        String value = text(name, "");
        if (value.isEmpty()) {
            throw Declined.malformed("the field " + name + " is missing");
        }
        return value;
    }

    public String text(String name, String absent) {
        String value = fields.get(name);
        return value == null || value.isEmpty() ? absent : value;
    }

    public long number(String name) {
        try {
            return Long.parseLong(text(name));
        } catch (NumberFormatException e) {
            throw Declined.malformed("the field " + name + " is not a number");
        }
    }

    public long number(String name, long absent) {
        return text(name, "").isEmpty() ? absent : number(name);
    }

    public int integer(String name, int absent) {
        long value = number(name, absent);
        if (value != (int) value) {
            throw Declined.malformed("the field " + name + " exceeds 32 bits");
        }
        return (int) value;
    }

    public JsonBody json() {
        if (body.length > MAX_JSON_BYTES) {
            throw new Declined(
                    ResponseCode.SYSTEM_ERROR,
                    "the request's body exceeds " + MAX_JSON_BYTES
                            + " bytes: spread the subscriptions over more clients");
        }
        return JsonBody.parse(Buffer.buffer(body));
    }
}
