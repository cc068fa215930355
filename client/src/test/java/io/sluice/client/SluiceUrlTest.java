package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SluiceUrlTest {
    @Test
    void namesNodesTenantKeyAndTls() {
        ClientOptions options = ClientOptions.builder()
                .url("sluices://acme:a+b%40c@one,two:7620,[::1]/\n")
                .build();

        assertThat(options.seeds()).containsExactly("one:7610", "two:7620", "[::1]:7610");
        assertThat(options.tenant()).isEqualTo("acme");
        assertThat(options.key()).isEqualTo("a+b@c");
        assertThat(options.tls()).isTrue();
    }

    @Test
    void httpPortsFollowTheTcpPortsUnlessTheyAreNamed() {
        assertThat(SluiceUrl.parse("sluice://t:k@a,b:80").servers()).containsExactly("http://a:7611", "http://b:81");
        assertThat(SluiceUrl.parse("sluices://t:k@a,b?http=4").servers()).containsExactly("https://a:4", "https://b:4");
        assertThat(SluiceUrl.parse("sluice://t:k@a,b?http=4,5").servers()).containsExactly("http://a:4", "http://b:5");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sluice://t:secret",
                "sluice://secret@a",
                "http://t:secret@a",
                "sluice://t:secret@a,",
                "sluice://t:secret@a:70000",
                "sluice://t:%secret@a",
                "sluice://t:x@secret@a",
                "sluice://t:secret@a?http=1,2"
            })
    void refusesWithoutShowingTheKey(String url) {
        assertThatThrownBy(() -> SluiceUrl.parse(url))
                .hasMessageStartingWith("url: ")
                .hasMessageNotContaining("secret")
                .hasNoCause();
    }

    @Test
    void hidesTheKeyInTextsAndWhereASeedBelongs() {
        String url = "sluice://t:secret@a";
        assertThat(SluiceUrl.parse(url)).hasToString("sluice://t:***@a:7610");
        assertThatThrownBy(() -> ClientOptions.builder().seeds(url).build()).hasMessageContaining("sluice://***@a");
    }
}
