package io.sluice.gatewaykafka.groups.members;

import java.nio.ByteBuffer;

/** A member as its leader or an administrator sees it. Immutable. */
public record MemberSummary(
        MemberIdentity identity, String clientId, String clientHost, ByteBuffer metadata, ByteBuffer assignment) {}
