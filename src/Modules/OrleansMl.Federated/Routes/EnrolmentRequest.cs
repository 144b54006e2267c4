namespace OrleansMl.Federated.Routes;

/// <summary>A request for an enrolment token.</summary>
internal sealed record EnrolmentRequest
{
    /// <summary>The labels assigned to devices that register with the token, overriding their own.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>The token's lifetime, 60 to 31,536,000 seconds; null for 30 days.</summary>
    public double? ExpiresInSeconds { get; init; }

    /// <summary>The project whose jobs the devices take part in. Default: the caller's only project, or else the default project.</summary>
    public string? Project { get; init; }
}
