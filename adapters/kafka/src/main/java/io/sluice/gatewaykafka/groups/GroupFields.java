package io.sluice.gatewaykafka.groups;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.gatewaykafka.wire.MalformedRequest;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.gatewaykafka.wire.ResponseWriter;

/** Helpers for the fields that the requests about consumer groups and their responses share. */
final class GroupFields {
    private GroupFields() {}

    static MemberIdentity readIdentity(RequestFields in) {
        String memberId = in.string("memberId");
        String instanceId = in.nullableString("groupInstanceId");
        return new MemberIdentity(memberId, instanceId == null ? null : kept(instanceId));
    }

    /**
     * Checks that a text can be sent on to other clients. Invalid UTF-8 grows when it is decoded, and may no longer
     * fit.
     */
    static String kept(String text) {
        if (ByteBufUtil.utf8Bytes(text) > Short.MAX_VALUE) {
            throw new MalformedRequest("a name is not valid UTF-8");
        }
        return text;
    }

    static ResponseWriter writeIdentity(ResponseWriter out, MemberIdentity who) {
        return out.put("memberId", who.memberId()).put("groupInstanceId", who.instanceId());
    }
}
