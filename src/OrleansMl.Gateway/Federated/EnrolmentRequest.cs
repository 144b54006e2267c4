namespace OrleansMl.Gateway.Federated;

/// <summary>The ask for an enrolment token.</summary>
internal sealed record EnrolmentRequest
{
    /// <summary>Labels that devices get which register by it, whatever they say themselves.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>How long it holds: 60 to 31,536,000; null: 30 days.</summary>
    public double? ExpiresInSeconds { get; init; }

    /// <summary>The project whose jobs the devices take part in. Default: the caller's only project, or else the default project.</summary>
    public string? Project { get; init; }
}
