package io.sluice.tenantmanager.service.inuse;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.BindingSpec;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.TokenIssuer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which changes take something from a login, and how an allowance names what they harm. */
class AccessLossTest {
    private static final String ONE = "-----BEGIN CERTIFICATE-----\nAA\n-----END CERTIFICATE-----\n";
    private static final String TWO = ONE.replace("AA", "BB");

    /** @param rules each {@code CLAIM VALUE PERMISSION} */
    private static ClientTrust trust(String by, String audience, String ca, String rules) {
        return new ClientTrust(
                new TokenIssuer("https://issuer", audience, null, null),
                ca,
                Stream.of(rules.split(";"))
                        .map(rule -> rule.strip().split(" "))
                        .map(rule -> new ClientTrust.Rule(rule[1], by, rule[0], rule[1], List.of(rule[2])))
                        .toList(),
                new TreeSet<>());
    }

    private static Optional<String> loss(ClientTrust before, ClientTrust after) {
        return AccessLoss.loss(before.rules().get(before.rules().size() - 1), before, after);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sub app-* publish:g/*                        | false
            sub * publish:*/*                            | false
            sub ops-* consume:g/*; sub app-* publish:g/* | false
            sub app-* publish:g/*; sub * consume:g/*     | false
            sub ap-* publish:g/*                         | true
            sub app-* publish:g/q                        | true
            cn app-* publish:g/*                         | true
            sub *-1 consume:g/*; sub app-* publish:g/*   | true
            azp web consume:g/*; sub app-* publish:g/*   | true
            """)
    void aRuleLosesIfAnyOfItsClientsMayDoLess(String rules, boolean loses) {
        ClientTrust before = trust("jwt", "a", ONE, "sub app-* publish:g/*");
        assertThat(loss(before, trust("jwt", "a", ONE, rules)).isPresent()).isEqualTo(loses);
    }

    @ParameterizedTest
    @CsvSource({"publish,up/#,false", "publish,up/+/#,false", "publish,up/a/+,true", "consume,up/#,true"})
    void aWiderTopicRuleIsNoLoss(String verb, String filter, boolean loses) {
        ClientTrust before = trust("jwt", "a", ONE, "sub s publish:mqtt/topics:up/a/#");
        ClientTrust after = trust("jwt", "a", ONE, "sub s " + verb + ":mqtt/topics:" + filter);
        assertThat(loss(before, after).isPresent()).isEqualTo(loses);
    }

    private static ClientTrust withKeys(String audience, String keys) {
        String jwks = ("{'keys':[" + keys + "]}").replace('\'', '"');
        List<ClientTrust.Rule> rules =
                trust("jwt", "a", ONE, "sub s publish:g/q").rules();
        return new ClientTrust(new TokenIssuer("i", audience, null, jwks), null, rules, new TreeSet<>());
    }

    @Test
    void aFurtherKeyOfTheIssuerIsNoLoss() {
        ClientTrust before = withKeys("a", "{'kid':'1','n':'x'}");
        assertThat(loss(before, withKeys("a", "{'kid':'2'}, {'n':'x','kid':'1'}")))
                .isEmpty();
        assertThat(loss(before, withKeys("a", "{'kid':'1','n':'y'}"))).isPresent();
        assertThat(loss(before, withKeys("b", "{'kid':'1','n':'x'}"))).isPresent();
    }

    @Test
    void aRuleLosesWithItsIssuerOrAnAuthority() {
        String rules = "sub app-1 consume:g/*; sub app-* publish:g/*";
        assertThat(loss(trust("jwt", "a", ONE, rules), trust("jwt", "a", TWO, rules)))
                .isEmpty();
        assertThat(loss(trust("jwt", "a", ONE, rules), trust("jwt", "b", ONE, rules)))
                .isPresent();
        ClientTrust before = trust("certificate", "a", ONE, rules);
        assertThat(loss(before, trust("certificate", "b", TWO + ONE, rules))).isEmpty();
        assertThat(loss(before, trust("certificate", "a", TWO, rules))).isPresent();
        assertThat(loss(before, ClientTrust.NONE)).isPresent();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            g~2/q: a bound drops 1          | queue:t/g/q
            g: did not respond              | group:t/g
            deleted queue g/q: is erased    | tenant:t
            """)
    void aConsequenceOfADefinitionBelongsToItsSubject(String what, String item) {
        assertThat(ItemNames.subjectOf("t", what)).isEqualTo(item);
    }

    @Test
    void eachBindingHasANameOfItsOwnWithoutCommasOrQuotes() {
        assertThat(Stream.of(
                                BindingSpec.of("x", "q", "a/b, 'é'.#"),
                                new BindingSpec("x", "q", true, "", Map.of()),
                                new BindingSpec("x", "q", false, "", Map.of("a", "1")))
                        .map(binding -> ItemNames.binding("t", "g", binding)))
                .containsExactly(
                        "binding:t/g/x/q/a%2Fb%2C%20%27%C3%A9%27.#",
                        "binding:t/g/x/exchange:q/", "binding:t/g/x/q//06f24e63");
    }
}
