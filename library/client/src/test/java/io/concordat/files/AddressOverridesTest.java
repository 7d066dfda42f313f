package io.concordat.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressOverridesTest {
    @TempDir
    Path directory;

    private static ClusterMember member(int node, String name) {
        return new ClusterMember(node, Bytes.wrap(new byte[32]), true, "agreed", 10, 20, name);
    }

    private AddressOverrides read(String text) throws IOException {
        Files.writeString(directory.resolve(AddressOverrides.NAME), text);
        return AddressOverrides.read(directory);
    }

    @Test
    void aMemberIsFoundByItsNumberBeforeItsName() throws IOException {
        assertThat(AddressOverrides.read(directory)).isEqualTo(AddressOverrides.NONE);
        AddressOverrides overrides = read("2 = 'two:7400'\nb = 'other'\nc.eu = '[fd00::3]'\n9 = 'gone'\n");

        assertThat(overrides.of(member(2, "b"))).contains(member(2, "b").at("two", 7400, 7401));
        assertThat(overrides.of(member(3, "c.eu"))).contains(member(3, "c.eu").at("fd00::3", 10, 20));
        assertThat(overrides.of(member(4, "2"))).isEmpty();
        assertThat(overrides.unused(List.of(member(2, "b"), member(3, "c.eu")))).containsExactly("9");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2 = 7400", "2 = 'h:0'", "2 = 'h:65535'", "2 = ''", "2 = 'a b'", "2 = h", "2 = ['h']"})
    void aWrongLineIsRefusedWithTheFile(String line) {
        assertThatThrownBy(() -> read(line))
                .isInstanceOf(ConfigRefused.class)
                .hasMessageStartingWith(directory.resolve(AddressOverrides.NAME) + ": ");
    }
}
