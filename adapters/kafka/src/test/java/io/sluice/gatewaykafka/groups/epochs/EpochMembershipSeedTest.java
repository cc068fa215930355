package io.sluice.gatewaykafka.groups.epochs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.gateway.testkit.Seeds;
import io.sluice.testsupport.Sampled;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class EpochMembershipSeedTest {
    static LongStream seeds() {
        return Seeds.from(1, 20);
    }

    @Sampled(oneIn = 4)
    @ParameterizedTest
    @MethodSource("seeds")
    void noPartitionHasTwoOwnersAndEachGetsOne(long seed) {
        new EpochWorld(seed, EpochWorld.Plant.NONE, false).run();
    }

    @Sampled(oneIn = 4)
    @ParameterizedTest
    @MethodSource("seeds")
    void theSameHoldsWhileMembersChangeTheirProtocol(long seed) {
        new EpochWorld(seed, EpochWorld.Plant.NONE, true).run();
    }

    @Test
    void mixedWorldsChangeTheProtocolForthAndBack() {
        List<EpochWorld> worlds = LongStream.rangeClosed(1, 20)
                .mapToObj(seed -> new EpochWorld(seed, EpochWorld.Plant.NONE, true))
                .toList();

        worlds.forEach(EpochWorld::run);

        assertThat(worlds.stream().filter(each -> each.changeCount > 2).count()).isGreaterThan(3);
    }

    @ParameterizedTest
    @CsvSource({
        "ANSWERS_BEFORE_STORING, false",
        "FORGETS_UNSTORED_MEMBERS, false",
        "REPORTS_BEFORE_RELEASING, false",
        "JOINS_BEFORE_RELEASING, true",
        "REMOVES_CLASSIC_MEMBERS_FIRST, true"
    })
    void theJudgeFindsAPlantedFault(EpochWorld.Plant plant, boolean mixed) {
        assertThatThrownBy(() -> LongStream.range(1, 200).forEach(seed -> new EpochWorld(seed, plant, mixed).run()))
                .hasMessageContaining("two owners");
    }
}
