package io.sluice.tenantmanager.service.inuse;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BindingCoverTest {
    private static boolean covers(BindingSpec removed, BindingSpec... others) {
        List<ExchangeSpec> declared = List.of(ExchangeSpec.of("hash", ExchangeType.X_CONSISTENT_HASH));
        return new BindingCover(declared, List.of(others)).covers(removed);
    }

    @ParameterizedTest
    @CsvSource({
        "a.b, a.*, true", "a.*, a.#, true", "a, a.#, true", "a.#.z, a.#, true", "'', '#', true", "a.*.z, '#.z', true",
        "a.#, a.*, false", "a.*, a.b, false", "a, a.*, false", "'', *, false", "'#', '#.a', false", "a.b, b.#, false"
    })
    void aPatternCoversAnotherIfItMatchesAllItsKeys(String removed, String other, boolean expected) {
        assertThat(covers(BindingSpec.of("amq.topic", "q", removed), BindingSpec.of("amq.topic", "q", other)))
                .isEqualTo(expected);
    }

    private static BindingSpec headers(String arguments) {
        Map<String, String> map = Stream.of(arguments.split(" "))
                .collect(Collectors.toMap(each -> each.split("=")[0], each -> each.split("=")[1]));
        return new BindingSpec("amq.headers", "q", false, "", map);
    }

    @ParameterizedTest
    @CsvSource({
        "a=1 b=2, a=1, true",
        "a=1, x-match=any a=1 b=2, true",
        "x-match=any a=1, x-match=any a=1 b=2, true",
        "a=1, a=1 x-note=3, true",
        "a=1, a=1 b=2, false",
        "a=1, a=2, false",
        "x-match=any a=1 b=2, a=1, false",
        "a=1 x-b=2, x-match=all-with-x x-b=2, false"
    })
    void headersCoverOthersIfTheyFollowFromThem(String removed, String other, boolean expected) {
        assertThat(covers(headers(removed), headers(other))).isEqualTo(expected);
    }

    @Test
    void theRouteMustLeadFromTheSameSourceToTheSameDestination() {
        BindingSpec direct = BindingSpec.of("amq.direct", "q", "a.b");
        BindingSpec topic = BindingSpec.of("amq.topic", "q", "a.#");
        BindingSpec link = new BindingSpec("amq.direct", "amq.topic", true, "a.b", Map.of());
        assertThat(covers(direct, link, topic)).isTrue();
        assertThat(covers(direct, topic)).isFalse();
        assertThat(covers(direct, link, topic.withDestination("other"))).isFalse();
        assertThat(covers(direct, BindingSpec.of("amq.direct", "q", "a.#"))).isFalse();
        assertThat(covers(BindingSpec.of("hash", "q", "1"), BindingSpec.of("hash", "q", "2")))
                .isFalse();
    }
}
