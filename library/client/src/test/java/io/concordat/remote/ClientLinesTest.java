package io.concordat.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.concordat.change.EnrolledClient;
import io.concordat.files.ClientFile;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.remote.internal.forming.LineKind;
import io.concordat.remote.internal.forming.SignedLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientLinesTest {
    @TempDir
    Path home;

    @Test
    void aLineSurvivesMail() throws IOException {
        for (String name : List.of("", "cafe", "shop@a.example")) {
            String line = ClientLines.prepareClient(home, name);
            EnrolledClient expected = new EnrolledClient(
                    name, ClientFile.read(home.resolve("client.toml")).key().publicKey(), false);
            List<String> mails = new ArrayList<>(List.of(
                    "Our line is “" + line + "”.",
                    line + "\n\n> " + line,
                    line.replace(" ", "\u00a0\u200b"),
                    "Content-Transfer-Encoding: quoted-printable\n\n" + line.replaceAll(".{75}", "$0=\r\n")));
            for (int width = 7; width <= 90; width++) {
                mails.add("Dear all,\n> > " + line.replaceAll(".{" + width + "}", "$0\r\n> > ") + "\nada");
            }

            assertThat(mails)
                    .allSatisfy(mail -> assertThat(ClientLines.client(mail)).isEqualTo(expected));
        }
    }

    @Test
    @Tag("root")
    void aClientThatRootPreparesBelongsToTheOwnerOfTheClusterAtAnyDepth() throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to change owners");
        int service = 54_321;
        Files.setAttribute(home, "unix:uid", service);
        ClientLines.prepareClient(home.resolve("outside/shop"), "shop");
        Files.createFile(home.resolve("cluster.toml"));
        ClientLines.prepareClient(home.resolve("clients/shop"), "shop");

        for (String name : List.of("", "/shop", "/shop/client.toml")) {
            assertThat(Files.getAttribute(home.resolve("outside" + name), "unix:uid"))
                    .isEqualTo(0);
            assertThat(Files.getAttribute(home.resolve("clients" + name), "unix:uid"))
                    .isEqualTo(service);
        }
    }

    @Test
    void aSecondLineIsRefusedEvenIfTheFirstIsDamaged() throws IOException {
        String line = ClientLines.prepareClient(home.resolve("a"), "shop");
        String other = ClientLines.prepareClient(home.resolve("b"), "shop");

        assertThatThrownBy(() -> ClientLines.client(line + "\n" + other)).hasMessageContaining("exactly one");
        assertThatThrownBy(() -> ClientLines.client(line.substring(0, 99) + "\n" + other))
                .hasMessageContaining("incomplete");
        assertThatThrownBy(() -> ClientLines.client(line + " ".repeat(1 << 20) + other))
                .hasMessageContaining("longer than");
    }

    @Test
    void theAuthorChoosesNeitherItsRoleNorAReservedName() throws IOException {
        String line = ClientLines.prepareAdministrator(home, "shop");

        assertThat(ClientLines.administrator(line).admin()).isTrue();
        assertThatThrownBy(() -> ClientLines.client(line)).hasMessageContaining("prepare --admin");
        for (String name : List.of("member-a", EnrolledClient.SECRET, "promote node-5")) {
            String written = SignedLine.write(LineKind.CLIENT, List.of(name), Ed25519Key.generate(new SecureRandom()));
            assertThatThrownBy(() -> ClientLines.client(written)).isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> ClientLines.prepareClient(home, name)).hasMessageContaining("reserved");
        }
    }
}
