using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>The inferred use of a dataset column as an input.</summary>
/// <param name="Type">The feature type; null if the column is excluded.</param>
/// <param name="Reason">The reason for exclusion, phrased to follow the column name; otherwise an optional note.</param>
public sealed record ColumnChoice(string Column, FeatureType? Type, string Reason)
{
    /// <summary>The feature's name, derived from the column's; empty where it is left out.</summary>
    public string Name { get; init; } = "";
}
