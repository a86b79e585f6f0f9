/// Backups in S3 buckets, with AWS's SDK. The tools load it when it is needed. Start with
/// [S3Store].
@NullMarked
package barnabas.backup.s3;

import org.jspecify.annotations.NullMarked;
