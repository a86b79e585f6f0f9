package barnabas.tools.connection;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks the `--dry-run` option of a command that prints the same lines in a dry run as in a real
/// run.
///
/// A line such as "created topic a" would claim a change that was not made. So when an option with
/// this annotation is given, each line of the output ends with "(dry run)". A command that has its
/// own wording for a dry run leaves the annotation out.
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.PARAMETER})
public @interface MarksOutput {}
