namespace OrleansMl.Contracts.Serving.Learners;

/// <summary>A detector's evaluation of a value.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AnomalyScore")]
public sealed record AnomalyScore
{
    /// <summary>The lower end of the expected range.</summary>
    [Id(0)]
    public double Lower { get; init; }

    /// <summary>The upper end of the expected range.</summary>
    [Id(1)]
    public double Upper { get; init; }

    /// <summary>From 0 to 1; higher is more anomalous. It is 0 for a row without a value.</summary>
    [Id(2)]
    public double Score { get; init; }

    /// <summary>Whether the value raises an alert.</summary>
    [Id(3)]
    public bool IsAnomaly { get; init; }

    /// <summary>Whether the key has too few events for alerts and for a reliable range.</summary>
    [Id(4)]
    public bool IsWarmingUp { get; init; }

    /// <summary>Whether the anomaly is a value that has not changed for too long. It can be inside the range.</summary>
    [Id(5)]
    public bool IsStuck { get; init; }
}
