package io.sluice.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MappedNamesTest {
    @Test
    void everyNameGetsAValidOneOfItsOwn() {
        List<String> names =
                List.of("", ".", "a", "A", "a@b", "a:b", "a_b", "ü/😀", "x".repeat(254) + "1", "x".repeat(254) + "2");
        assertThat(names.stream().map(MappedNames::queue))
                .doesNotHaveDuplicates()
                .allMatch(Names::isValidQueue)
                .contains("a", "A");
        assertThat(names.stream().map(MappedNames::subscription))
                .doesNotHaveDuplicates()
                .allMatch(Names::isValid);
    }

    @Test
    void storedNamesAndIdsNeverChange() {
        assertThat(MappedNames.queue("celery@host")).isEqualTo("celery_host.38o5p7h57b8m3rqh5omjdoqhp2");
        assertThat(LocalQueueIds.of(7, "replies")).isEqualTo(5181935972870095916L);
    }

    @Test
    void anAliasBelongsToOneName() {
        assertThat(MappedNames.aliasProblem(MappedNames.queue("a@b"), "a@b")).isNull();
        assertThat(MappedNames.aliasProblem("other", "a@b")).contains(MappedNames.queue("a@b"));
    }
}
