package io.concordat.cli.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Right;
import io.concordat.change.Roster;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.config.Settings;
import io.concordat.node.Founding;
import io.concordat.remote.ClientLines;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClientTableTest {
    private static final String PLAIN = "shop write:g:a#1,read:*: shop.txt\nnew none no name.txt\nold all\n";
    private static final Configuration PRESENT = Configuration.first(
                    new Roster("raft", List.of(new ClusterMember(1, key("node"), true, "h", 1, 2, ""))),
                    List.of(
                            new EnrolledClient("ops", key("ops"), true),
                            new EnrolledClient("old", key("old"), false),
                            new EnrolledClient("", key("unnamed"), false)),
                    List.of(new GroupDefinition(0, "g", List.of(), List.of("1"), 0)),
                    Settings.NONE,
                    Revisions.NEWEST)
            .next()
            .withRights(key("old"), List.of(Right.read("g", "")));

    @TempDir
    static Path home;

    @BeforeAll
    static void prepare() throws IOException {
        Files.writeString(home.resolve("shop.txt"), ClientLines.prepareClient(home.resolve("shop"), "shop"));
        Files.writeString(home.resolve("no name.txt"), ClientLines.prepareClient(home.resolve("new"), ""));
        Files.writeString(home.resolve("admin.txt"), Founding.prepareAdministrator(home.resolve("admin")));
    }

    private static Bytes key(String of) {
        return Hash.of(Bytes.utf8(of)).bytes();
    }

    private static Configuration applied(String text) throws IOException {
        return applied(text, "UTF-8");
    }

    private static Configuration applied(String text, String charset) throws IOException {
        Path file = Files.writeString(home.resolve("keys.txt"), text, Charset.forName(charset));
        return ClientTable.read(file).applyTo(PRESENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Keys of all partners", "Keys for all", "All keys", "Rights: none of them final"})
    void aTitleOrNoteMayHaveTheWordsAllAndNone(String prose) throws IOException {
        assertThat(applied(prose + ",\nNAME,RIGHTS,NOTE\nold,none,\"first line\n" + prose + "\"\n"))
                .isEqualTo(applied("old none"));
    }

    @Test
    void rowsEnrolKeysAndReplaceRightsAndOtherKeysStay() throws IOException {
        Configuration next = applied(PLAIN + key("unnamed").toHex() + " write:g:x*,read:g:x");
        assertThat(next.clients())
                .map(client -> client.name() + "=" + RightOptions.shown(next.rights(client.key())))
                .containsExactlyInAnyOrder("shop=read:*:,write:g:a#1", "new=none", "old=all", "=write:g:x", "ops=all");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# keys\r\n\r\nshop\twrite:g:a#1,read:*:\tshop.txt\r\n\t\t\r\nnew none no name.txt\r\nold all\t",
                "  old ALL # as before\rnew\u00a0None  no name.txt #later\rshop Read:*: ,  write:g:a#1 ./shop.txt",
                "Name\tRights\n\"# a, b\"\nshop\t\"write:g:a#1, read:*:\"\tshop.txt\nnew\tnone\tno name.txt\nold\tall",
                "# name, rights, file\nshop write:g:a#1,read:*: shop.txt\nnew none \"no name.txt\"\nold all",
                "NAME,RIGHTS,LINE-FILE\nshop,\"write:g:a#1,read:*:\",shop.txt\n,,\nnew,none,no name.txt\nold,all,\n",
                "sep=;\nKeys;;\nRights;Line file;Name\nwrite:g:a#1,read:*:;shop.txt;shop\n"
                        + "none;no name.txt;new\nall;;old",
                "Note\tName\tRights\tLine-File\n\"two\nlines\"\told\tall\n#7\tnew\tnone\tno name.txt # today\n"
                        + "\t#gone\tall\n5\" disk\tshop\twrite:g:a#1,read:*:\tshop.txt"
            })
    void everyWayOfSavingATableGivesTheSameDigest(String text) throws IOException {
        for (String charset : List.of("UTF-8", "x-UTF-16LE-BOM", "UTF-16")) {
            assertThat(applied(text, charset).digest()).isEqualTo(applied(PLAIN).digest());
        }
        assertThat(applied("\ufeff" + text).digest()).isEqualTo(applied(PLAIN).digest());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "old | rights are missing",
                "old read:g:, | incomplete",
                "old read:g | is not a right",
                "old read:g:;write:g:x | is not a right",
                "old read:g:'' | is not a right",
                "old read:g: write:g:x | commas between",
                "old read:h: | no group 'h'",
                "old read:g:\u200b | invisible",
                "\"\" none | name is empty",
                "stranger none | no enrolled client",
                "ops none | no administrator who decides alone",
                "new all | is in row 3 too",
                "rival all shop.txt | is for 'shop', not for 'rival'",
                "twin all no name.txt | enrolled already, as 'new'",
                "a/b all no name.txt | cannot be the name",
                "boss all admin.txt | prepare --admin",
                "shop all lost.txt | lost.txt"
            })
    void aWrongRowIsNamedWithItsMistake(String row, String mistake) {
        assertThatThrownBy(() -> applied("# keys\n\nnew none no name.txt\n" + row))
                .isInstanceOfSatisfying(CommandFailed.class, e -> {
                    assertThat(e.exit()).isEqualTo(2);
                    assertThat(e.line(false)).contains("keys.txt, row 4: ", mistake);
                });
    }

    static Stream<Arguments> misleadingSheets() {
        return Stream.of(
                arguments("\nold write:g:a/\uff0cread:g:b", "contains another right"),
                arguments("\nold read:g:a/+Write:*:", "contains another right"),
                arguments("\nnew\tnone\t\"# until May:\nold all\n# changed\"", "quote stays open"),
                arguments("\nold none \"# a 5\"\" disk", "quote stays open"),
                arguments("\n# note\t\"closed\"\t\"open\nold all\n#\"", "quote stays open"),
                arguments("\n\"# until May:\nold all\n#\"", "quote stays open"),
                arguments("old\tall\n#N/A\tnone", "error value"),
                arguments("old\tall\n\"#NAME?\"\t\"read:g:a,read:g:b\"", "error value"),
                arguments("old\tall\n#BEZUG!\t#BEZUG!", "error value"),
                arguments("\nold\twrite:g:shop #7/\t", "may go on after ' #'"),
                arguments("\nold\twrite:g:shop\u00a0# 7\t# note", "may go on after ' #'"),
                arguments("\nold\tread:g:shop #7/", "may go on after ' #'"),
                arguments("\nold\tread:g: # 5/,read:g:x", "may go on after ' #'"),
                arguments("old none\n#N/A all", "error value"),
                arguments("\nold none # a\u2028new all", "unusual line break"),
                arguments("NAME,RIGHTS\n# left in May\u000bold,none", "unusual line break"),
                arguments("\nRIGHTS NAME\nall old", "do not begin with NAME RIGHTS"),
                arguments("\nshop all shop.txt checked", "no column follows LINE-FILE"),
                arguments("\nold,all", "rights are missing"),
                arguments("\nNAME,RIGHTS,Rights\nold,all,none", "two columns"),
                arguments("\nold,none\nNAME,RIGHTS", "above the headings"),
                arguments("\nold all old.txt\nNAME,RIGHTS", "above the headings"),
                arguments("\nold none # has left\nNAME,RIGHTS", "above the headings"),
                arguments("NAME,RIGHTS\nold,read:g:a,write:g:b", "a right stands in place"),
                arguments("NAME,RIGHTS,NOTE\nold,read:g:a,write:g:b", "the column 'NOTE' has a right"),
                arguments("NAME,RIGHTS,NOTE\nold,all,only read:g:a", "the column 'NOTE' has a right"),
                arguments("TEAM,NAME,RIGHTS\n# has left,old,all", "it begins with #"),
                arguments("NAME,RIGHTS,NOTE\nold,read:g:a,b,note", "column 4 has no heading"),
                arguments("NAME;RIGHTS;FILE\nold;all;shop.txt", "the column 'FILE' names a file"),
                arguments("NAME;RIGHTS\nold;read:g:team #1/", "is not a right"),
                arguments("NAME;RIGHTS\n;none", "name is empty"),
                arguments("RIGHTS;NAME\nnone;#N/A", "error value"),
                arguments("RIGHTS;NAME\n#REF!;old", "is not a right"),
                arguments("NAME;RIGHTS;LINE-FILE\nold;all;#N/A", "error value"),
                arguments("NAME;RIGHTS;NOTE\nold;all;\"5 inch\nnew;none;", "quote stays open"),
                arguments("NAME;RIGHTS;NOTE\nold;all;\"5 inch\nnew;none;7\"", "may hide a row"),
                arguments("NAME\tRIGHTS\nold\t\tall", "RIGHTS cell is empty"),
                arguments("# NAME\tRIGHTS\tNOTE\nold\t\tall", "RIGHTS cell is empty"),
                arguments("shop\tnone\tshop.txt\nold\t \tall", "RIGHTS cell is empty"));
    }

    @ParameterizedTest
    @MethodSource("misleadingSheets")
    void aRowThatASheetShowsOtherwiseIsRefused(String text, String mistake) {
        assertThatThrownBy(() -> applied(text)).hasMessageContainingAll("keys.txt, row 2: ", mistake);
    }

    static Stream<Arguments> typedTables() {
        return Stream.of(
                arguments("old\t\tread:g:a", "read:g:a"),
                arguments("NAME\t\tRIGHTS\nold\t\tnone\nnew\tall\tno name.txt\t# new", "none"),
                arguments("#NAME\tRIGHTS\n#old\tall\n#WAIT!\task\nold\tnone\t#7 \t# \"a\" 5\" disk", "none"),
                arguments("old\tnone\t\"# a\t\"\"b\"\"\"", "none"),
                arguments("old\tread:g:a # see \"b\n# c \"d", "read:g:a"),
                arguments("old read:g:thread:g:,read:g:x:read:users:", "read:g:thread:g:,read:g:x:read:users:"));
    }

    @ParameterizedTest
    @MethodSource("typedTables")
    void alignedColumnsAndCommentsStayValid(String text, String rights) throws IOException {
        assertThat(RightOptions.shown(applied(text).rights(key("old")))).isEqualTo(rights);
    }

    /** A reader whose time grows with the square of a row's length needs hours for these. */
    @ParameterizedTest
    @ValueSource(strings = {"read:g:1/,", ":", " ", "\t", "\"", " #", "A", "\u000b"})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aRowOfTheLargestSizeIsRefusedInTime(String part) {
        for (String headings : List.of("", "NAME\tRIGHTS\n")) {
            String text = headings + "stranger\t" + part.repeat(1_000_000 / part.length()) + "x";
            assertThatThrownBy(() -> applied(text)).isInstanceOf(CommandFailed.class);
        }
    }

    @Test
    void onlyTheWordAllNamesAllRights() throws IOException {
        applied("shop all shop.txt\nnew none no name.txt");
        ClientTable table = ClientTable.read(home.resolve("keys.txt"));
        assertThat(table.applyTo(PRESENT).clients())
                .filteredOn(table::namesAllFor)
                .map(EnrolledClient::name)
                .containsExactly("shop");
    }

    @Test
    void aRowDoesNotPassANameToAnotherKey() {
        assertThatThrownBy(() -> applied("old all no name.txt")).hasMessageContaining("a client 'old' already");
    }

    @Test
    void anotherEncodingIsHarmlessOnlyInComments() {
        assertThatThrownBy(() -> applied("# Zürich\nold read:g:zürich", "ISO-8859-1"))
                .hasMessageContainingAll("row 2", "undecodable");
    }

    @Test
    void anEmptyOrHugeFileIsRefused() {
        assertThatThrownBy(() -> applied("# nothing\n")).hasMessageContaining("names no key");
        assertThatThrownBy(() -> applied("old all\n".repeat(1_001))).hasMessageContaining("more than 1000 keys");
        assertThatThrownBy(() -> applied(" ".repeat(2 << 20))).hasMessageContaining("longer than 1 MiB");
    }
}
