/** Shows the logs and states of stopped members and of backups. */
@NullMarked
package io.concordat.cli.inspect;

import org.jspecify.annotations.NullMarked;
