package io.sluice.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScriptSpacesTest {
    @Test
    void removesSpacesThatSeparateNothing() {
        assertThat(ScriptSpaces.removed("const a = (b) => b / 2 - -c / $d;\nreturn { a };"))
                .isEqualTo("const a=(b)=>b/2- -c/$d;\nreturn{a};");
    }

    @Test
    void removesOnlySemicolonsThatALineBreakReplaces() {
        assertThat(ScriptSpaces.removed("a;\n(b);\nif (c) {\n`&lt;\n}`;\n}"))
                .isEqualTo("a;\n(b)\nif(c){\n`&lt;\n}`\n}");
    }

    @Test
    void keepsTheSpacesOfStringsAndTemplates() {
        assertThat(ScriptSpaces.removed("f(\"a, \\\" b\", 'c = d', `e, ${g ? `h, ${{ i }}` : \"} \"} , j`, k)"))
                .isEqualTo("f(\"a, \\\" b\",'c = d',`e, ${g?`h, ${{i}}`:\"} \"} , j`,k)");
    }

    @Test
    void quotesInPatternsAndCommentsBeginNoString() {
        assertThat(ScriptSpaces.removed("a = /[/\"] , \\//; /* it's */\nb = 1; // it's\nreturn / ' /.test(c, d);"))
                .isEqualTo("a=/[/\"] , \\//;/* it's */\nb=1;// it's\nreturn/ ' /.test(c,d);");
    }
}
