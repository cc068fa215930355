package io.sluice.tenantmanager.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import java.util.HexFormat;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretStrengthTest {
    @ParameterizedTest
    @CsvSource({
        "9f3a61c07be24d58a1e6b0c47d92f38, 32 to 128",
        "9f3a61c07be24d58a1e6b0c47d92f38+/==, only the characters",
        "e9f3a61c07.be24d58a1e6b.0c47d92f38, only the characters",
        "9f3a61c07be24d58 a1e6b0c47d92f38, only the characters",
        "9f3a61c07be24d58a1e6b0c47d92f38ä, only the characters",
        "slk_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa, easy to guess",
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJ9876543210, easy to guess",
        "0123456789abcdef0123456789abcdef0123456789abcdef, easy to guess",
        "x7Kq2mPz9x7Kq2mPz9x7Kq2mPz9x7Kq2mPz9, easy to guess",
        "01101001100101101001011001101001, easy to guess",
        "00000000-0000-0000-0000-000000000001, easy to guess",
        "the-Password-of-acme-in-production-2027, easy to guess"
    })
    void refusesAWeakSecretWithoutRepeatingIt(String secret, String cause) {
        assertThat(SecretStrength.problem(secret, false)).contains(cause).doesNotContain(secret);
    }

    @Test
    void takesRandomSecretsOfEveryUsualForm() {
        Random random = new Random(1);
        byte[] bytes = new byte[96];
        for (int i = 0; i < 20_000; i++) {
            random.nextBytes(bytes);
            String longest = Base64.getUrlEncoder().encodeToString(bytes);
            assertThat(SecretStrength.problem(longest.substring(0, 43), false)).isNull();
            assertThat(SecretStrength.problem(HexFormat.of().formatHex(bytes, 0, 16), false))
                    .isNull();
            assertThat(SecretStrength.problem(HexFormat.of().formatHex(bytes, 0, 14), true))
                    .isNull();
            assertThat(SecretStrength.problem(UUID.nameUUIDFromBytes(bytes).toString(), false))
                    .isNull();
        }
        String longest = Base64.getUrlEncoder().encodeToString(bytes);
        assertThat(SecretStrength.problem(longest, false)).isNull();
        assertThat(SecretStrength.problem(longest + "a", false)).contains("has 129");
        assertThat(SecretStrength.problem(longest.substring(0, 27), true)).contains("28 to 128");
    }
}
