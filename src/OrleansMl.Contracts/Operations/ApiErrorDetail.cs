namespace OrleansMl.Contracts.Operations;

/// <summary>An error at a specific location in a document.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ApiErrorDetail")]
public sealed record ApiErrorDetail
{
    /// <summary>The 1-based line; 0 if the error has no location.</summary>
    [Id(0)]
    public int Line { get; init; }

    /// <summary>The 1-based column; 0 if the error has no location.</summary>
    [Id(1)]
    public int Column { get; init; }

    /// <summary>The error message.</summary>
    [Id(2)]
    public required string Message { get; init; }
}
