using System.ComponentModel;

namespace OrleansMl.Federated.Routes;

[Description("A request for an enrolment token.")]
internal sealed record EnrolmentRequest
{
    [Description(
        "The labels assigned to devices that register with the token, overriding their own."
    )]
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    [Description("The token's lifetime, 60 to 31,536,000 seconds; null for 30 days.")]
    public double? ExpiresInSeconds { get; init; }

    [Description(
        "The project whose jobs the devices take part in. Default: the caller's only project, or else the default project."
    )]
    public string? Project { get; init; }
}
