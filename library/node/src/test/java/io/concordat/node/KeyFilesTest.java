package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.files.ClientFile;
import io.concordat.files.KeyFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A removal revokes the key that these files give for the node, so a wrong one would lock a program out. */
class KeyFilesTest {
    @TempDir
    Path home;

    private Bytes init(String name) throws IOException {
        return new ClusterInit(home.resolve(name), "raft", 3, List.of("127.0.0.1"), 7400, Map.of(), false)
                .write()
                .id();
    }

    private Bytes keyIn(String directory) {
        return ClientFile.read(home.resolve(directory).resolve(ClientFile.NAME))
                .key()
                .publicKey();
    }

    @Test
    void theFilesOfADirectoryDecideWhoseItIsAndNotItsName() throws IOException {
        Bytes id = init("c");
        Bytes other = init("other");
        Files.move(home.resolve("c/node-3"), home.resolve("away"));
        Files.move(home.resolve("c/node-2"), home.resolve("c/node-3"));
        Files.move(home.resolve("other/node-2"), home.resolve("c/node-2"));

        assertThat(new KeyFiles(home.resolve("c"), id).ofNodes())
                .isEqualTo(Map.of(1, keyIn("c/node-1"), 2, keyIn("c/node-3")));
        assertThat(new KeyFiles(home.resolve("c"), other).ofNodes()).isEqualTo(Map.of(2, keyIn("c/node-2")));
        assertThat(new KeyFiles(home.resolve("away"), id).ofNodes()).isEqualTo(Map.of(3, keyIn("away")));
    }

    @Test
    void aKeyThatAnotherProgramUsesTooIsNotThatOfANode() throws IOException {
        Bytes id = init("c");
        Files.copy(
                home.resolve("c/client.toml"),
                home.resolve("c/node-1/client.toml"),
                StandardCopyOption.REPLACE_EXISTING);

        assertThat(new KeyFiles(home.resolve("c"), id).ofNodes()).containsOnlyKeys(2, 3);
    }
}
