package io.concordat.cli.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Right;
import io.concordat.change.Roster;
import io.concordat.change.internal.Revisions;
import io.concordat.cli.CommandFailed;
import io.concordat.config.Settings;
import io.concordat.node.Founding;
import io.concordat.remote.ClientLines;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
                "\ufeff# keys\r\n\r\nshop\twrite:g:a#1,read:*:\tshop.txt\r\n\t\t\r\nnew none no name.txt\r\nold all\t",
                "  old ALL # as before\rnew\u00a0None  no name.txt #later\rshop Read:*: ,  write:g:a#1 ./shop.txt",
                "Name\tRights\n\"# a, b\"\nshop\t\"write:g:a#1, read:*:\"\tshop.txt\nnew none \"no name.txt\"\nold all"
            })
    void everyWayOfSavingATableGivesTheSameDigest(String text) throws IOException {
        for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16")) {
            assertThat(applied(text, charset).digest()).isEqualTo(applied(PLAIN).digest());
        }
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
