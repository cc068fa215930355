package io.sluice.gatewaykafka.groups.epochs;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gatewaykafka.groups.members.GroupMembership;
import io.sluice.gatewaykafka.groups.members.GroupProtocol;
import io.sluice.gatewaykafka.groups.members.JoinOutcome;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.gatewaykafka.groups.members.MemberProfile;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits of mixed groups, and of the changes of their protocol. */
class ProtocolSwitchTest {
    private final EpochWorld world = new EpochWorld(1, EpochWorld.Plant.NONE, false);
    private final ProtocolSwitch group = world.group;

    @BeforeEach
    void endFaults() {
        world.passCalmly(0);
    }

    /** Subscribes to one topic that exists, and to so many that do not. */
    private static MemberProfile profile(int nameCount, int nameChars) {
        List<String> names = Stream.concat(
                        Stream.of("a1"), IntStream.range(0, nameCount).mapToObj(i -> ".".repeat(nameChars) + i))
                .toList();
        return new MemberProfile(
                "c", "/h", 60_000, 60_000, Map.of("any", new ClassicSubscription(names, Map.of()).write()));
    }

    private <T> T answer(Future<T> request) {
        world.passCalmly(0);
        return request.result();
    }

    private Future<JoinOutcome> join(String id, MemberProfile profile, boolean takesOffer) {
        return group.join(new MemberIdentity(id, null), "consumer", profile, takesOffer, () -> world);
    }

    private void sync(JoinOutcome joined) {
        MemberIdentity who = new MemberIdentity(joined.memberId(), null);
        assertThat(answer(group.sync(who, joined.generation(), GroupProtocol.UNNAMED, Map.of()))
                        .error())
                .isEqualTo(KafkaError.NONE);
    }

    private KafkaError beat(int epoch) {
        MemberDetails details = new MemberDetails("c", "/h", null, 60_000, null);
        MemberBeat beat = new MemberBeat(new MemberIdentity("m", null), epoch, details, List.of("b1"), "", null);
        return answer(group.heartbeat(beat, world)).error();
    }

    /** Leaves only classic members, which have the same generation and nothing to release. */
    private void leaveClassicMembers(int count, MemberProfile profile) {
        beat(MemberBeat.JOINS);
        List<String> ids = Stream.generate(
                        () -> answer(join("", profile, false)).memberId())
                .limit(count)
                .toList();
        world.passCalmly(100);
        for (int round = 0; round < 2; round++) {
            ids.forEach(id -> sync(answer(join(id, profile, false))));
        }
        beat(MemberBeat.LEAVES);
    }

    private boolean becomesClassic() {
        IntStream.range(0, 5).forEach(i -> world.passCalmly(100));
        return group.members() instanceof GroupMembership;
    }

    @ParameterizedTest
    @CsvSource({"15, true", "45, false"})
    void aGroupBecomesClassicOnlyIfItsSubscriptionsFitUnshared(int memberCount, boolean fits) {
        leaveClassicMembers(memberCount, profile(1_000, 200));

        assertThat(becomesClassic()).isEqualTo(fits);
        assertThat(group.members().heapBytes()).isLessThan(GroupMembership.MAX_BYTES / 2);
    }

    @Test
    void aGroupWaitsForHeapBeforeItBecomesClassic() {
        leaveClassicMembers(2, profile(0, 0));

        world.hasHeap = false;
        assertThat(becomesClassic()).isFalse();
        world.hasHeap = true;
        assertThat(becomesClassic()).isTrue();
    }

    @Test
    void aSyncGroupLooksUpOnlyTheAssignedTopics() {
        beat(MemberBeat.JOINS);
        JoinOutcome joined = answer(join("", profile(4_000, 1), false));
        world.lookupCount = 0;

        sync(joined);

        assertThat(world.lookupCount).isEqualTo(1);
    }

    @Test
    void aGroupWithTooManyNamesStaysClassicAndPausesItsAttempts() {
        Future<JoinOutcome> joined = join("", profile(20_000, 1), false);
        world.passCalmly(GroupMembership.GATHER_MS);
        sync(joined.result());

        assertThat(beat(MemberBeat.JOINS)).isEqualTo(KafkaError.COORDINATOR_LOAD_IN_PROGRESS);
        world.passCalmly(900);
        assertThat(beat(MemberBeat.JOINS)).isEqualTo(KafkaError.COORDINATOR_LOAD_IN_PROGRESS);

        assertThat(world.lookupCount).isEqualTo(BoundedLookup.MAX_NAMES);
    }

    @Test
    void offeredIdsAreLimitedAndChargedUntilTheyExpire() {
        MemberProfile profile =
                new MemberProfile("c", "/h", 6_000, 6_000, profile(0, 0).protocols());
        beat(MemberBeat.JOINS);
        long bytesBefore = group.members().heapBytes();

        List<JoinOutcome> offers = Stream.generate(() -> answer(join("", profile, true)))
                .limit(GroupMembership.MAX_MEMBERS)
                .toList();

        assertThat(offers.stream().map(JoinOutcome::error).skip(offers.size() - 2))
                .containsExactly(KafkaError.MEMBER_ID_REQUIRED, KafkaError.GROUP_MAX_SIZE_REACHED);
        assertThat(group.members().heapBytes()).isGreaterThan(bytesBefore + 1_000_000);
        world.passCalmly(4_000);
        beat(MemberBeat.JOINS);
        world.passCalmly(4_000);
        assertThat(group.members().heapBytes()).isEqualTo(bytesBefore);
        assertThat(answer(join(offers.get(0).memberId(), profile, true)).error())
                .isEqualTo(KafkaError.UNKNOWN_MEMBER_ID);
    }
}
