using OrleansMl.Contracts.Documents;

namespace OrleansMl.Labeling.Documents;

/// <summary>The request to analyze how a labeling's functions vote.</summary>
public sealed record LabelAnalysisDocument : LabelTaskDocument
{
    /// <summary>The number of example rows.</summary>
    [Key("The number of example rows to show for each labeling function.")]
    [Range(0, 100)]
    public int Examples { get; init; } = 2;

    /// <summary>The function to show examples for.</summary>
    [Key("Show example rows only for this labeling function.", Unset = "all functions")]
    [Text("a function's name", 200)]
    public string? Function { get; init; }
}
