package io.sluice.gatewaykafka.groups.members;

import org.jspecify.annotations.Nullable;

/**
 * How a request names a member.
 *
 * @param memberId given by the coordinator; empty if the client has none
 * @param instanceId the {@code group.instance.id} of a static member
 */
public record MemberIdentity(String memberId, @Nullable String instanceId) {}
