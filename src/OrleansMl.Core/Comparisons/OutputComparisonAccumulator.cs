using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Comparisons;

/// <summary>Accumulates two models' predictions for one output, overall and per slice. Not thread-safe.</summary>
/// <param name="slices">The names of the slice expressions.</param>
internal sealed class OutputComparisonAccumulator(IReadOnlyList<string> slices)
{
    /// <summary>The name of the slice that has every row.</summary>
    public const string All = "all";

    private const int MaxSlices = 500;
    private const int MaxCharacters = 60;

    // Safe as a sentinel, since empty strings in rows are treated as missing.
    private const string Missing = "";
    private readonly SliceComparisonAccumulator _all = new(All, ClassPredictions.MaxScores);
    private readonly Dictionary<string, SliceComparisonAccumulator>[] _values =
    [
        .. slices.Select(_ => new Dictionary<string, SliceComparisonAccumulator>()),
    ];
    private int _count;

    /// <param name="model">The evaluated version's prediction.</param>
    /// <param name="other">The baseline version's prediction.</param>
    /// <param name="valueOf">Returns the row's value for the slice expression at an index.</param>
    /// <exception cref="InvalidInputException">There are too many distinct slice values.</exception>
    public void Add(ScoredPrediction model, ScoredPrediction? other, Func<int, string?> valueOf)
    {
        _all.Add(model, other);
        for (var i = 0; i < slices.Count; i++)
        {
            var value = valueOf(i) ?? Missing;
            if (!_values[i].TryGetValue(value, out var accumulator))
            {
                accumulator = Begin(slices[i], value);
                _values[i][value] = accumulator;
            }
            accumulator.Add(model, other);
        }
    }

    /// <summary>Returns the overall score first. A condition yields one slice of matching rows; any other expression yields one slice per value.</summary>
    public IEnumerable<SliceScore> ToScores() =>
        slices.SelectMany((name, i) => Scores(name, _values[i])).Prepend(_all.ToScore());

    private static IEnumerable<SliceScore> Scores(
        string name,
        Dictionary<string, SliceComparisonAccumulator> values
    ) =>
        values.Keys.All(value => value is Missing or "0" or "1" or "0.0" or "1.0")
            ?
            [
                (
                    values.GetValueOrDefault("1")
                    ?? values.GetValueOrDefault("1.0")
                    ?? new SliceComparisonAccumulator(name)
                ).ToScore() with
                {
                    Slice = name,
                },
            ]
            : values
                .OrderBy(value => value.Key, StringComparer.Ordinal)
                .Select(value => value.Value.ToScore());

    private SliceComparisonAccumulator Begin(string name, string value)
    {
        if (++_count > MaxSlices)
            throw new InvalidInputException(
                $"slices.{name}: the column has more than {MaxSlices} distinct values, too many to create a slice for each. Use a categorical column, or a condition such as 'weight > 5'."
            );
        return new SliceComparisonAccumulator(
            value == Missing
                ? $"{name} without a value"
                : $"{name} = {(value.Length > MaxCharacters ? $"{value[..MaxCharacters]}…" : value)}"
        );
    }
}
