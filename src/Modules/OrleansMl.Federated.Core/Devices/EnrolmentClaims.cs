namespace OrleansMl.Federated.Core.Devices;

/// <summary>The claims in an enrolment token, whose bearer may register devices with these labels.</summary>
/// <param name="Labels">Labels assigned to the devices, overriding those that they report.</param>
/// <param name="Expires">The expiry time, with one-second precision.</param>
public sealed record EnrolmentClaims(
    IReadOnlyDictionary<string, string> Labels,
    DateTimeOffset Expires
);
