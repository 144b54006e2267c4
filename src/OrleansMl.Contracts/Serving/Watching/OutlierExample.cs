namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>A row from a live request that was flagged as unlike the training data.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.OutlierExample")]
public sealed record OutlierExample
{
    /// <summary>When the row was served.</summary>
    [Id(0)]
    public required DateTimeOffset At { get; init; }

    /// <summary>The request's ID, either supplied by the caller or generated.</summary>
    [Id(1)]
    public required string CallId { get; init; }

    /// <summary>The row's index in the request, from 0.</summary>
    [Id(2)]
    public required int Row { get; init; }

    /// <summary>The model input whose value deviates most from the reference data.</summary>
    [Id(3)]
    public required string Feature { get; init; }

    /// <summary>The input's value as a string, or null if it is missing.</summary>
    [Id(4)]
    public string? Value { get; init; }

    /// <summary>
    /// The value's robust z-score relative to the reference data, or null for an unseen category or a missing value. For an
    /// out-of-distribution row, the score is instead its distance from the reference data, divided by the detection threshold.
    /// </summary>
    [Id(5)]
    public double? Score { get; init; }
}
