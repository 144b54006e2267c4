namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The requests and table rows that were rejected for one reason.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RejectionCount")]
public sealed record RejectionCount
{
    /// <summary>A stable code: <c>missing_value</c>, <c>invalid_value</c>, <c>unknown_input</c>, <c>non_finite_prediction</c> or <c>invalid_request</c>.</summary>
    [Id(0)]
    public required string Reason { get; init; }

    /// <summary>The input at fault, or null if the reason concerns none.</summary>
    [Id(1)]
    public string? Input { get; init; }

    /// <summary>The number of rejected requests.</summary>
    [Id(2)]
    public long Requests { get; init; }

    /// <summary>The number of rejected rows of files, datasets and batch jobs.</summary>
    [Id(3)]
    public long Rows { get; init; }
}
