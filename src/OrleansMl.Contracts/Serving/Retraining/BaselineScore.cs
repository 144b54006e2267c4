namespace OrleansMl.Contracts.Serving.Retraining;

/// <summary>A simpler way to predict, and the served predictions on the same rows. Lower losses and costs are better.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.BaselineScore")]
public sealed record BaselineScore
{
    /// <summary>The compared rows. They are all of <see cref="RetrainingReport.Scored"/>, unless the baseline existed for only a part of the period.</summary>
    [Id(0)]
    public required long Rows { get; init; }

    /// <summary>The baseline's loss.</summary>
    [Id(1)]
    public required double Loss { get; init; }

    /// <summary>The served loss on these rows.</summary>
    [Id(2)]
    public required double ServedLoss { get; init; }

    /// <summary>The baseline's mean cost per row; null unless the model has costs.</summary>
    [Id(3)]
    public double? Cost { get; init; }

    /// <summary>The served cost on these rows; null unless the model has costs.</summary>
    [Id(4)]
    public double? ServedCost { get; init; }

    /// <summary>Whether the costs, or else the losses, differ by over 3% and three standard errors, on at least 50 rows.</summary>
    [Id(5)]
    public bool IsDifferenceClear { get; init; }
}
