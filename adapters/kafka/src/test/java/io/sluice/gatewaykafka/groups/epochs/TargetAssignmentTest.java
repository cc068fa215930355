package io.sluice.gatewaykafka.groups.epochs;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TargetAssignmentTest {
    private final List<EpochMember> members = new ArrayList<>();

    private void add(int count, Map<Long, Integer> topics, ServerAssignor assignor) {
        TopicInterest interest = new TopicInterest(List.of(), "", "");
        interest.topics = topics;
        for (int i = 0; i < count; i++) {
            members.add(new EpochMember(
                    new MemberIdentity("m" + members.size(), null),
                    new MemberDetails("", "", null, 0, assignor),
                    interest));
        }
    }

    private List<Set<AssignedPartition>> targets() {
        TargetAssignment.compute(members);
        return members.stream().map(each -> each.target).toList();
    }

    @Test
    void uniformMovesOnlyWhatANewMemberGetsOrAFormerOneHad() {
        Map<Long, Integer> topics = Map.of(1L, 6, 2L, 6);
        add(2, topics, ServerAssignor.UNIFORM);
        var two = targets();
        add(1, topics, ServerAssignor.UNIFORM);
        var three = targets();
        assertThat(three)
                .allMatch(each ->
                        each.size() == 4 && AssignedPartition.byTopic(each).size() == 2);
        assertThat(two.get(0)).containsAll(three.get(0));
        assertThat(two.get(1)).containsAll(three.get(1));
        assertThat(targets()).isEqualTo(three);
        members.remove(0);
        assertThat(targets().get(0)).hasSize(6).containsAll(three.get(1));
    }

    @Test
    void uniformEvensOutDifferentSubscriptions() {
        add(1, Map.of(1L, 4, 2L, 8), ServerAssignor.UNIFORM);
        targets();
        add(2, Map.of(2L, 8), ServerAssignor.UNIFORM);
        assertThat(targets()).allMatch(each -> each.size() == 4);
    }

    @Test
    void rangeGivesAMemberTheSamePartitionsOfEachTopic() {
        add(2, Map.of(1L, 3, 2L, 3), ServerAssignor.RANGE);
        assertThat(targets())
                .map(AssignedPartition::byTopic)
                .containsExactly(Map.of(1L, List.of(0, 1), 2L, List.of(0, 1)), Map.of(1L, List.of(2), 2L, List.of(2)));
    }

    @Test
    void theWorkIsNotTheProductOfMembersAndTopics() {
        add(
                2_000,
                LongStream.range(0, 1_000).boxed().collect(Collectors.toMap(id -> id, id -> 10)),
                ServerAssignor.UNIFORM);
        assertThat(TargetAssignment.compute(members)).isLessThan(20_000);
        assertThat(members).allMatch(each -> each.target.size() == 5);
    }
}
