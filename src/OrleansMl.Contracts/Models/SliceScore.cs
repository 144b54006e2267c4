using System.Collections.ObjectModel;

namespace OrleansMl.Contracts.Models;

/// <summary>How a model does on some rows, beside another one on the same.</summary>
public sealed record SliceScore
{
    /// <summary>Which rows; <c>all</c>: every one.</summary>
    public required string Slice { get; init; }

    /// <summary>Which output, of a model that has several; else null.</summary>
    public string? Output { get; init; }

    /// <summary>How many.</summary>
    public required long Rows { get; init; }

    /// <summary>The model's metrics.</summary>
    public IReadOnlyDictionary<string, double> Metrics { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The other's.</summary>
    public IReadOnlyDictionary<string, double> Against { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The metrics of the model's baseline on these rows; empty for a version that has no stored baseline.</summary>
    public IReadOnlyDictionary<string, double> Baseline
    {
        get => field ?? ReadOnlyDictionary<string, double>.Empty;
        init;
    }

    /// <summary>By how much its mean loss a row is less: the negative logarithm of what came true, of numbers the squared error, of a quantile the pinball loss; null: there is no other.</summary>
    public double? Gain { get; init; }

    /// <summary>What of it chance may bring, at 95 %: a gain beyond is one.</summary>
    public double? Noise { get; init; }

    /// <summary>Whether it is better by more than the noise.</summary>
    public bool IsBetter => Gain > Noise;

    /// <summary>Whether it is worse by more than the noise.</summary>
    public bool IsWorse => -Gain > Noise;
}
