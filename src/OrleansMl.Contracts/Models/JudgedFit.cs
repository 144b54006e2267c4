namespace OrleansMl.Contracts.Models;

/// <summary>
/// The fit that a version's <c>test</c> evaluation describes, if the served model was afterwards refitted on those rows. Comparisons use its
/// predictions.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.JudgedFit")]
public sealed record JudgedFit
{
    /// <summary>The fit's predictions for the rows that it held out. Null once an erasure has affected the version.</summary>
    [Id(0)]
    public Artifacts.ArtifactId? Predictions { get; init; }

    /// <summary>The number of rows that the fit held out; 0 if there were too few new rows.</summary>
    [Id(1)]
    public required long Rows { get; init; }

    /// <summary>When the run was submitted. A later erasure of the dataset version shifts its rows, which invalidates the predictions.</summary>
    [Id(2)]
    public DateTimeOffset AsOf { get; init; }
}
