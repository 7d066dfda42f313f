package io.concordat.cli.internal;

import io.concordat.files.ClusterFile;
import picocli.CommandLine.ITypeConverter;

/** Reads the value of {@code --protocol} in any case. */
public final class ProtocolName implements ITypeConverter<String> {
    @Override
    public String convert(String typed) {
        return ClusterFile.protocolName(typed);
    }
}
