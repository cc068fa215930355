package io.sluice.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.connect.settings.YamlSection;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConnectorSetTest {
    private static final String FILE = """
            url: sluice://acme:secret@127.0.0.1
            connectors:
              copy:
                type: sink
                database:
                  url: jdbc:h2:mem:x
                  password: secret
                table: t
                queue: g/q
                columns: {id: $.id}
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            @127.0.0.1       | @                  | line 1: url: expected sluice://
            type: sink       | type: drain        | line 4: type: 'drain' is not one of
            jdbc:h2:mem:x    | jdbc:x:secret      | line 6: url: must begin with
            password: secret | password: *secret  | line 7: is not valid YAML
            password: secret | password: ${UNSET} | line 7: the environment variable UNSET is not set
            table: t         | tabel: t           | line 8: tabel: is not a known setting here
            table: t         | queue: g/r         | line 9: queue: is given twice
            $.id             | $..id              | line 10: id: '$..id' is not a path
            $.id             | xpath:/a/(         | line 10: id: '/a/(' is not valid XPath
            """)
    void namesTheLineOfAMistakeButNoSecret(String right, String wrong, String expected) {
        assertThatThrownBy(() -> ConnectorSet.parse(FILE.replace(right, wrong), Map.of()))
                .hasMessageStartingWith(expected)
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.0.0.2   | 127.0.0.1     | line 5: url: the mirror would copy streams onto themselves
            @127.0.0.2  | @             | line 5: url: expected sluice://
            group: shop | group: shop/* | line 6: group:
            [orders]    | [shop/orders] | line 7: streams: 'shop/orders' is not a name or pattern of a queue
            [orders]    | []            | line 7: streams: name streams or patterns
            """)
    void namesTheMistakeOfAMirrorButNoSecret(String right, String wrong, String expected) {
        String file = """
                url: sluice://acme:secret@127.0.0.1
                connectors:
                  copy:
                    type: mirror
                    source: {url: "sluice://acme:secret@127.0.0.2"}
                    group: shop
                    streams: [orders]
                """;
        assertThatThrownBy(() -> ConnectorSet.parse(file.replace(right, wrong), Map.of()))
                .hasMessageStartingWith(expected)
                .hasMessageNotContaining("secret");
    }

    @Test
    void theLineEndOfAVariableIsNoPartOfAValue() {
        YamlSection section = YamlSection.parse("url: sluice://acme:${KEY}@host", Map.of("KEY", "\uFEFFsecret\r\n"));
        assertThat(section.text("url")).isEqualTo("sluice://acme:secret@host");
    }
}
