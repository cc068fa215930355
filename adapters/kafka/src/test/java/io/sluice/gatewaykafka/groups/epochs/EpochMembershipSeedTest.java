package io.sluice.gatewaykafka.groups.epochs;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.gateway.testkit.Seeds;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class EpochMembershipSeedTest {
    static LongStream seeds() {
        return Seeds.from(1, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noPartitionHasTwoOwnersAndEachGetsOne(long seed) {
        new EpochWorld(seed, EpochWorld.Plant.NONE).run();
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void theJudgeFindsAPlantedFault(EpochWorld.Plant plant) {
        assertThatThrownBy(() -> LongStream.range(1, 200).forEach(seed -> new EpochWorld(seed, plant).run()))
                .hasMessageContaining("two owners");
    }
}
