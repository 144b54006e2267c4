namespace OrleansMl.Contracts.Privacy;

/// <summary>The part of a private dataset's privacy budget that one training run has spent.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.BudgetCharge")]
public sealed record BudgetCharge
{
    /// <summary>
    /// The ID of the run that spent this part of the privacy budget. If you have no read access to the run, you see its project's name
    /// instead.
    /// </summary>
    [Id(0)]
    public required string Run { get; init; }

    /// <summary>The dataset version that the run may read.</summary>
    [Id(1)]
    public required int Version { get; init; }

    /// <summary>The privacy loss ε that the run has spent.</summary>
    [Id(2)]
    public required double Epsilon { get; init; }

    /// <summary>The δ that the run has spent from the dataset's (ε, δ) privacy budget.</summary>
    [Id(3)]
    public required double Delta { get; init; }

    /// <summary>The caller who submitted the run.</summary>
    [Id(4)]
    public string By { get; init; } = "";

    /// <summary>When the budget was charged.</summary>
    [Id(5)]
    public DateTimeOffset At { get; init; }
}
