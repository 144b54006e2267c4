namespace OrleansMl.Core.Training.Distributed;

/// <summary>Which part of the training rows a slot learns from.</summary>
/// <param name="Place">From 0, who leads: it scores the model, keeps checkpoints and writes the files.</param>
/// <param name="Of">Parts.</param>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingPart")]
public sealed record TrainingPart([property: Id(0)] int Place, [property: Id(1)] int Of)
{
    /// <summary>All rows on one slot.</summary>
    public static TrainingPart Whole { get; } = new(0, 1);

    /// <summary>Whether another one leads.</summary>
    public bool Follows => Place > 0;

    /// <summary>Rows of so many that are this part's.</summary>
    public long RowsOf(long rows) => (rows + Of - 1 - Place) / Of;
}
