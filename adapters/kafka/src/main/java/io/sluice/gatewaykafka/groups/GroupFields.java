package io.sluice.gatewaykafka.groups;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.sluice.gatewaykafka.wire.KafkaWriter;
import io.sluice.gatewaykafka.wire.MalformedRequest;
import org.jspecify.annotations.Nullable;

/** What the requests about consumer groups and their answers share. */
final class GroupFields {
    private GroupFields() {}

    static MemberIdentity readIdentity(KafkaReader in, boolean withInstance) {
        return new MemberIdentity(in.string(), withInstance ? readKeptText(in) : null);
    }

    /** For a text that other clients will be sent. Invalid UTF-8 grows when it is decoded. */
    static String kept(String text) {
        if (ByteBufUtil.utf8Bytes(text) > Short.MAX_VALUE) {
            throw new MalformedRequest("a name is not valid UTF-8");
        }
        return text;
    }

    private static @Nullable String readKeptText(KafkaReader in) {
        String text = in.nullableString();
        return text == null ? null : kept(text);
    }

    static KafkaWriter writeIdentity(KafkaWriter out, MemberIdentity who, boolean withInstance) {
        out.string(who.memberId());
        return withInstance ? out.string(who.instanceId()) : out;
    }

    /** Writes a throttle time of 0, in the versions that have one. */
    static KafkaWriter throttle(KafkaWriter out, boolean present) {
        return present ? out.int32(0) : out;
    }
}
