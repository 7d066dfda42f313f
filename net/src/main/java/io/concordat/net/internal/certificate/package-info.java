/** X.509 certificates, their keys and their authorities, as files that may be renewed while the process runs. */
@NullMarked
package io.concordat.net.internal.certificate;

import org.jspecify.annotations.NullMarked;
