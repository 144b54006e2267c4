using System.Collections.ObjectModel;
using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Privacy;

/// <summary>The privacy budget of a private dataset, and the information about the data that its owner declares to be public.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PrivacyPolicy")]
public sealed record PrivacyPolicy
{
    /// <summary>The maximum number of columns that a privacy policy can describe.</summary>
    public const int MaxColumns = 2_000;

    /// <summary>The total ε budget, shared by all training runs on the dataset.</summary>
    [Id(0)]
    [Key("The total epsilon budget, shared by all training runs on the dataset.")]
    [Range(0, 1_000)]
    public required double Epsilon { get; init; }

    /// <summary>The total δ budget, shared by all training runs on the dataset.</summary>
    [Id(1)]
    [Key("The total delta budget, shared by all training runs on the dataset.")]
    [Range(0, 0.1)]
    public double Delta { get; init; } = 1e-4;

    /// <summary>
    /// The approximate number of training rows, which is treated as public. If the value is null, the actual number of training rows is
    /// used, rounded to one significant digit.
    /// </summary>
    [Id(2)]
    [Key(
        "The approximate number of training rows.",
        Unset = "the actual row count, rounded to one significant digit"
    )]
    [Range(2, int.MaxValue)]
    public long? Rows { get; init; }

    /// <summary>The publicly known range or values of each column, by column name.</summary>
    [Id(3)]
    [Key("The publicly known range or values of each column.", Unset = "none")]
    [Count(1, MaxColumns, Keys = "column names")]
    public IReadOnlyDictionary<string, PublicColumn> Columns
    {
        get => field ?? ReadOnlyDictionary<string, PublicColumn>.Empty;
        init;
    }
}
