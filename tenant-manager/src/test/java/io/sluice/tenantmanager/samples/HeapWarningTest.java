package io.sluice.tenantmanager.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeapWarningTest {
    private final HeapAccount account = new HeapAccount(240_000_000);

    private Optional<HeapWarning> warning() {
        return HeapWarning.of(account, id -> id < 0 ? null : "t" + id);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 200, 2_000})
    void itComesBeforeTheFirstRefusalButNotLongBefore(int tenantCount) {
        long warnedAtBytes = 0;
        while (account.allows(1, HeapUse.BACKLOG, 0)) {
            for (long id = 1; id <= tenantCount; id++) {
                account.charge(id, HeapUse.BACKLOG, 1_000_000 / tenantCount);
            }
            warnedAtBytes = warnedAtBytes == 0 && warning().isPresent() ? account.usedBytes() : warnedAtBytes;
        }

        assertThat((double) warnedAtBytes / account.usedBytes()).isBetween(0.7, 0.85);
    }

    @Test
    void itNamesTheLargestTenantAndWhatFillsTheNode() {
        account.charge(HeapAccount.KEPT, HeapUse.BACKLOG, 30_000_000);
        account.charge(1, HeapUse.SUBSCRIPTIONS, 20_000_000);
        assertThat(warning()).isEmpty();
        for (long id = 2; id < 62; id++) {
            account.charge(id, HeapUse.CLIENTS, 1_000_000);
        }

        HeapWarning found = warning().orElseThrow();
        assertThat(found.tenant()).isEqualTo("t1");
        assertThat(found.use()).isEqualTo(HeapUse.CLIENTS);
        assertThat(found.detail()).contains("t1 uses 20.0 MB, mostly for subscriptions", "close connections");
    }

    @Test
    void theConsoleShowsThatOfAnyLivingNodeUnlessSomethingIsWorse() {
        HeapWarnings warnings = new HeapWarnings();
        Finding fine = Finding.of(Finding.Kind.FINE, "", "");
        Finding bad = Finding.of(Finding.Kind.DISK_SHORT, "", "");
        account.charge(1, HeapUse.BACKLOG, 90_000_000);
        warnings.take("n2", HeapWarnings.addTo(new JsonObject(), warning()));

        assertThat(warnings.orWorse(fine, node -> true).title()).contains("n2", "t1");
        assertThat(warnings.orWorse(bad, node -> true)).isEqualTo(bad);
        assertThat(warnings.orWorse(fine, node -> false)).isEqualTo(fine);
        warnings.take("n2", new JsonObject());
        assertThat(warnings.orWorse(fine, node -> true)).isEqualTo(fine);
    }
}
