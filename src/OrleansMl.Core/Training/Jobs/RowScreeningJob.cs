namespace OrleansMl.Core.Training.Jobs;

/// <summary>Ranks the rows of a dataset by how likely they are poisoned or mislabeled.</summary>
public sealed record RowScreeningJob : DatasetJob, IProduces<RowScreeningOutcome>
{
    /// <summary>The label column, and which rows to flag.</summary>
    public required ScreeningJob Request { get; init; }
}
