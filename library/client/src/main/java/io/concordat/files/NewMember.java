package io.concordat.files;

import io.concordat.config.Settings;
import io.concordat.net.internal.keys.Ed25519Key;
import org.jspecify.annotations.Nullable;

/**
 * The files that belong to an added member alone.
 *
 * @param client the identity of a program that hosts the node; null if none will
 * @param own the keys of {@code node.toml}
 */
public record NewMember(int node, Ed25519Key key, @Nullable ClientFile client, Settings own) {}
