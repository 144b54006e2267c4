namespace OrleansMl.Contracts.Training;

/// <summary>A forecast's scores at one step of its horizon.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.StepScore")]
public sealed record StepScore
{
    /// <summary>The steps from the last known value, from 1.</summary>
    [Id(0)]
    public required int Step { get; init; }

    /// <summary>The mean absolute scaled error; null if no series changes from one season to the next.</summary>
    [Id(1)]
    public double? Mase { get; init; }

    /// <summary>The same for repeating the value of one season earlier.</summary>
    [Id(2)]
    public double? BaselineMase { get; init; }

    /// <summary>The fraction of true values within the interval.</summary>
    [Id(3)]
    public required double Coverage { get; init; }
}
