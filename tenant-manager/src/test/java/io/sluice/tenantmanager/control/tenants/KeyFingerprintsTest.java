package io.sluice.tenantmanager.control.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.Bounds;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A tenant's keys are found by their secrets without a visit to each. */
class KeyFingerprintsTest {
    private final Random random = new Random(1);

    private Key.Secret secret() {
        byte[] hash = new byte[32];
        random.nextBytes(hash);
        return new Key.Secret(1, HexFormat.of().formatHex(hash), 0, 0, "", null);
    }

    private Key key(int number) {
        return new Key("k" + number, List.of(), 0, "seed", secret(), null, null, null, true);
    }

    @Test
    void bothSecretsLeadToTheirKeyAndFewOthersAfterChanges() {
        List<Key> all = IntStream.range(0, Bounds.KEYS_PER_TENANT + Bounds.DEVICE_KEYS_PER_TENANT)
                .mapToObj(this::key)
                .toList();
        Key rotated = all.get(7).withSecrets(secret(), all.get(7).secret());
        Key added = key(-1);
        TenantKeys keys =
                TenantKeys.of(Map.of()).with(all).without(all.subList(1, 5)).with(List.of(rotated, added));

        for (Key key : List.of(added, all.get(0), all.get(5), rotated, all.get(99_999))) {
            key.secrets()
                    .forEach(secret -> assertThat(keys.candidatesFor(List.of(secret.hash())))
                            .contains(key)
                            .hasSizeLessThan(20));
        }
        assertThat(keys.candidatesFor(List.of(all.get(2).secret().hash()))).doesNotContain(all.get(2));
    }
}
