using System.Collections.ObjectModel;
using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Privacy;

/// <summary>The budget of a private dataset, and what its owner declares to be public.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PrivacyPolicy")]
public sealed record PrivacyPolicy
{
    /// <summary>The most columns that can be declared.</summary>
    public const int MaxColumns = 2_000;

    /// <summary>The ε that all runs together may spend.</summary>
    [Id(0)]
    [Key("The epsilon that all runs together may spend.")]
    [Range(0, 1_000)]
    public required double Epsilon { get; init; }

    /// <summary>The δ that all runs together may spend.</summary>
    [Id(1)]
    [Key("The delta that all runs together may spend.")]
    [Range(0, 0.1)]
    public double Delta { get; init; } = 1e-4;

    /// <summary>The approximate number of training rows; null: their number, rounded to one significant digit.</summary>
    [Id(2)]
    [Key(
        "The approximate number of training rows.",
        Unset = "their number, rounded to one significant digit"
    )]
    [Range(2, int.MaxValue)]
    public long? Rows { get; init; }

    /// <summary>The public ranges and values, by column name.</summary>
    [Id(3)]
    [Key("The public ranges and values of the columns.", Unset = "none")]
    [Count(1, MaxColumns, Keys = "column names")]
    public IReadOnlyDictionary<string, PublicColumn> Columns
    {
        get => field ?? ReadOnlyDictionary<string, PublicColumn>.Empty;
        init;
    }
}
