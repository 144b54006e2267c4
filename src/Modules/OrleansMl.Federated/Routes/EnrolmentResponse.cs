using System.ComponentModel;

namespace OrleansMl.Federated.Routes;

[Description("An enrolment token. Any number of devices may use it.")]
internal sealed record EnrolmentResponse(
    [property: Description("The bearer token that devices present when registering.")] string Token,
    [property: Description("The labels assigned to those devices.")]
        IReadOnlyDictionary<string, string> Labels,
    [property: Description("The token's expiry time.")] DateTimeOffset ExpiresAt
);
