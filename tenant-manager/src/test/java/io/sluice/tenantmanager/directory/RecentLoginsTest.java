package io.sluice.tenantmanager.directory;

import static io.sluice.queuegroups.api.UsePage.UNUSED;
import static io.sluice.queuegroups.api.UsePage.WINDOW_MS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RecentLoginsTest {
    private long nowMs = -5;
    private final RecentLogins recent = new RecentLogins(() -> nowMs);

    @Test
    void aKeyIsInUseForAnHourOfTheTimeInWhichItsNodeRuns() {
        recent.note(1, "login:a b");
        nowMs += 1_000;
        List<String> saved = recent.save();
        nowMs += 9 * WINDOW_MS;
        RecentLogins restarted = new RecentLogins(() -> nowMs);
        saved.forEach(restarted::restore);

        assertThat(restarted.idleMs(1, "login:a b")).isEqualTo(1_000);
        assertThat(restarted.idleMs(2, "login:a b")).isEqualTo(UNUSED);
        nowMs += WINDOW_MS - 1_000;
        assertThat(restarted.idleMs(1, "login:a b")).isEqualTo(UNUSED);
        assertThat(restarted.sweep()).isTrue();
        assertThat(restarted.save()).isEmpty();
    }

    @Test
    void aBusyKeyIsSavedAtOnceAndThenEveryFiveMinutes() {
        recent.note(1, "app");
        assertThat(recent.sweep()).isTrue();
        recent.save();
        nowMs += 299_999;
        recent.note(1, "app");
        assertThat(recent.sweep()).isFalse();
        nowMs++;
        recent.note(1, "app");
        assertThat(recent.sweep()).isTrue();
    }

    @Test
    void aPurgedTenantIsForgottenAtOnce() {
        recent.note(1, "app");
        recent.note(2, "app");
        recent.forgetTenants(tenantId -> tenantId == 1);
        assertThat(recent.save()).containsExactly("2 0 app");
    }
}
