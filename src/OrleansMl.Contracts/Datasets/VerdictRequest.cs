namespace OrleansMl.Contracts.Datasets;

/// <summary>The HTTP request to block or unblock a dataset version.</summary>
public sealed record VerdictRequest
{
    /// <summary>True to block the version, false to unblock it.</summary>
    public required bool IsBlocked { get; init; }

    /// <summary>The reason for the decision.</summary>
    public required string Reason { get; init; }
}
