package barnabas.client;

import barnabas.auth.Scram;
import barnabas.wire.AlterUserScramCredentialsRequest;
import barnabas.wire.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import barnabas.wire.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import barnabas.wire.AlterUserScramCredentialsResponse;
import barnabas.wire.AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult;
import barnabas.wire.DescribeUserScramCredentialsRequest;
import barnabas.wire.DescribeUserScramCredentialsResponse;
import barnabas.wire.ExportCredentialsRequest;
import barnabas.wire.ExportCredentialsResponse;
import barnabas.wire.ImportCredentialsRequest;
import barnabas.wire.ImportCredentialsResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Lists and changes the SCRAM credentials of users (KIP-554). Owned by the admin's loop.
public final class UserAdmin {

  private final Admin admin;

  public UserAdmin(Admin admin) {
    this.admin = admin;
  }

  /// The credentials of all users.
  public void list(Reply<List<Credential>> outcome) {
    var request = DescribeUserScramCredentialsRequest.DEFAULT.withUsers(null);
    admin.<DescribeUserScramCredentialsResponse, DescribeUserScramCredentialsResponse>anywhere(
        admin.call(request, DescribeUserScramCredentialsResponse.class),
        new Admin.Part<>(
            List::of,
            DescribeUserScramCredentialsResponse::errorCode,
            DescribeUserScramCredentialsResponse::errorMessage),
        outcome.after(response -> outcome.answered(credentials(response))));
  }

  /// Creates or replaces a credential.
  ///
  /// @param saltedPassword by [Scram#saltedPassword], which is not for a loop
  public void set(
      Credential credential, byte[] salt, byte[] saltedPassword, Reply<Credential> outcome) {
    var upsertion =
        ScramCredentialUpsertion.DEFAULT
            .withName(credential.user())
            .withMechanism(credential.scram().code())
            .withIterations(credential.iterations())
            .withSalt(ByteBuffer.wrap(salt))
            .withSaltedPassword(ByteBuffer.wrap(saltedPassword));
    alter(
        AlterUserScramCredentialsRequest.DEFAULT.withUpsertions(List.of(upsertion)),
        outcome.after(_ -> outcome.answered(credential)));
  }

  public void delete(Credential credential, Reply<Credential> outcome) {
    var deletion = new ScramCredentialDeletion(credential.user(), credential.scram().code());
    alter(
        AlterUserScramCredentialsRequest.DEFAULT.withDeletions(List.of(deletion)),
        outcome.after(_ -> outcome.answered(credential)));
  }

  /// The credentials of all users, as they are stored. Only Barnabas answers it.
  public void export(Reply<ExportCredentialsResponse> outcome) {
    admin.anywhere(
        admin.call(ExportCredentialsRequest.DEFAULT, ExportCredentialsResponse.class),
        Admin.Part.whole(ExportCredentialsResponse::errorMessage),
        outcome);
  }

  /// Sets credentials that [#export] has listed.
  public void restore(ImportCredentialsRequest request, Reply<ImportCredentialsResponse> outcome) {
    admin.anywhere(
        admin.call(request, ImportCredentialsResponse.class),
        Admin.Part.whole(ImportCredentialsResponse::errorMessage),
        outcome);
  }

  private void alter(
      AlterUserScramCredentialsRequest request, Reply<AlterUserScramCredentialsResult> outcome) {
    admin.anywhere(
        admin.call(request, AlterUserScramCredentialsResponse.class),
        new Admin.Part<>(
            AlterUserScramCredentialsResponse::results,
            AlterUserScramCredentialsResult::errorCode,
            AlterUserScramCredentialsResult::errorMessage),
        outcome);
  }

  private static List<Credential> credentials(DescribeUserScramCredentialsResponse response) {
    List<Credential> all = new ArrayList<>();
    for (var result : response.results()) {
      for (var info : result.credentialInfos()) {
        Scram scram = Scram.of(info.mechanism());
        if (scram != null) {
          all.add(new Credential(result.user(), scram, info.iterations()));
        }
      }
    }
    return all;
  }

  /// The non-secret part of a user's SCRAM credential for one mechanism.
  public record Credential(String user, Scram scram, int iterations) {}
}
