namespace OrleansMl.Federated.Routes;

/// <summary>An enrolment token. Any number of devices may use it.</summary>
/// <param name="Token">The bearer token that devices present when registering.</param>
/// <param name="Labels">The labels assigned to those devices.</param>
/// <param name="ExpiresAt">The token's expiry time.</param>
internal sealed record EnrolmentResponse(
    string Token,
    IReadOnlyDictionary<string, string> Labels,
    DateTimeOffset ExpiresAt
);
