using System.Linq.Expressions;

namespace OrleansMl.Client.Typed.Tasks;

/// <summary>Options for training an anomaly detector.</summary>
/// <typeparam name="TRow">Your class.</typeparam>
public sealed record AnomalyOptions<TRow> : TaskOptions
{
    /// <summary>The fraction of training rows that the threshold flags, above 0 and at most 0.5. Default 0.01.</summary>
    public double? Rate { get; init; }

    /// <summary>The property that marks known anomalies. It serves only to evaluate and compare versions. Default: none.</summary>
    public Expression<Func<TRow, bool?>>? Label { get; init; }

    /// <summary>Properties that are neither uploaded nor used.</summary>
    public IReadOnlyList<Expression<Func<TRow, object?>>> Ignore { get; init; } = [];

    /// <summary>Whether strings with free text become inputs. Default false, because their many words would outweigh the other properties.</summary>
    public bool UseText { get; init; }
}
