package io.sluice.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.app.cluster.MemberRule.Kind;
import io.sluice.app.cluster.MemberRule.Step;
import io.sluice.log.api.LogConfiguration;
import io.sluice.log.api.LogMember;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberRuleTest {
    private static final List<String> ALL = List.of("n1", "n2", "n3", "n4");

    private static LogConfiguration members(List<String> voters, List<String> learners) {
        return new LogConfiguration(
                voters.stream().map(id -> new LogMember(id, 1)).toList(),
                learners.stream().map(id -> new LogMember(id, 1)).toList());
    }

    @Test
    void waitsForTheOneThatComesBeforeTheOneThatGoesIsTakenOut() {
        LogConfiguration now = members(List.of("n1", "n2", "n3"), List.of());
        assertThat(MemberRule.next(now, List.of("n2", "n3", "n4"), List.of(), "n2", ALL))
                .isEqualTo(new Step(Kind.WAIT, "n4"));
        LogConfiguration grown = members(List.of("n1", "n2", "n3", "n4"), List.of());
        assertThat(MemberRule.next(grown, List.of("n2", "n3", "n4"), List.of(), "n2", ALL))
                .isEqualTo(new Step(Kind.REMOVE, "n1"));
        LogConfiguration done = members(List.of("n2", "n3", "n4"), List.of());
        assertThat(MemberRule.next(done, List.of("n2", "n3", "n4"), List.of(), "n2", ALL)
                        .kind())
                .isEqualTo(Kind.SETTLED);
    }

    @Test
    void aLeaderThatGoesHandsOverFirst() {
        LogConfiguration now = members(List.of("n1", "n2", "n3", "n4"), List.of());
        assertThat(MemberRule.next(now, List.of("n2", "n3", "n4"), List.of(), "n1", ALL))
                .isEqualTo(new Step(Kind.HAND_OVER, "n2"));
    }

    @Test
    void aNodeThatFollowsAlreadyGetsItsVoteFromTheLeader() {
        LogConfiguration now = members(List.of("n1", "n2", "n3"), List.of("n4"));
        assertThat(MemberRule.next(now, List.of("n2", "n3", "n4"), List.of(), "n2", ALL))
                .isEqualTo(new Step(Kind.PROMOTE, "n4"));
    }

    @Test
    void waitsForLearnersToo() {
        LogConfiguration now = members(List.of("n1", "n2", "n3"), List.of());
        assertThat(MemberRule.next(now, List.of("n1", "n2", "n3"), List.of("n4"), "n1", ALL))
                .isEqualTo(new Step(Kind.WAIT, "n4"));
    }

    @Test
    void aLeaderDoesNotHandOverToANodeThatIsDown() {
        assertThat(MemberRule.next(
                        members(ALL, List.of()), List.of("n2", "n3", "n4"), List.of(), "n1", List.of("n1", "n3", "n4")))
                .isEqualTo(new Step(Kind.HAND_OVER, "n3"));
    }

    @Test
    void aSurplusVoteIsTakenLastAndNeverFromTheLeader() {
        LogConfiguration now = members(ALL, List.of());
        List<String> voters = List.of("n2", "n3", "n4");
        assertThat(MemberRule.nextExactly(members(ALL.subList(0, 3), List.of("n4")), voters, List.of("n1"), "n2", ALL))
                .isEqualTo(new Step(Kind.PROMOTE, "n4"));
        assertThat(MemberRule.nextExactly(now, voters, List.of("n1"), "n2", ALL))
                .isEqualTo(new Step(Kind.DEMOTE, "n1"));
        assertThat(MemberRule.nextExactly(now, voters, List.of("n1"), "n1", ALL))
                .isEqualTo(new Step(Kind.HAND_OVER, "n2"));
    }
}
