using OrleansMl.Contracts;

namespace OrleansMl.Core.Datasets.Arrays;

/// <summary>Tracks the smallest and largest length of each dimension of a column's tensors.</summary>
internal sealed class TensorExtents(string column)
{
    private int _rank;

    public IReadOnlyList<int>? Minimum { get; private set; }

    public IReadOnlyList<int>? Maximum { get; private set; }

    public long Elements { get; private set; }

    public bool HasFloats { get; private set; }

    /// <summary>Merges two shapes by dimension. A dimension that one lacks has the length 0, as in an empty tensor.</summary>
    public static IReadOnlyList<int>? Merge(
        IReadOnlyList<int>? a,
        IReadOnlyList<int>? b,
        Func<int, int, int> pick
    ) =>
        a is null || b is null
            ? a ?? b
            :
            [
                .. Enumerable
                    .Range(0, Math.Max(a.Count, b.Count))
                    .Select(axis => pick(a.ElementAtOrDefault(axis), b.ElementAtOrDefault(axis))),
            ];

    /// <summary>Creates the error for a column whose rows have different ranks.</summary>
    public static InvalidInputException MixedRanks(string column, int first, int other) =>
        new(
            $"Column '{column}': expected the same number of dimensions in every row, got {first} and {other}."
        );

    /// <exception cref="InvalidInputException">The tensor has another rank than the earlier ones.</exception>
    public void Add(TensorCell cell)
    {
        if (cell.Length > 0)
        {
            if (_rank > 0 && _rank != cell.Shape.Length)
                throw MixedRanks(column, _rank, cell.Shape.Length);
            _rank = cell.Shape.Length;
        }

        Minimum = Merge(Minimum, cell.Shape, Math.Min);
        Maximum = Merge(Maximum, cell.Shape, Math.Max);
        Elements += cell.Length;
        HasFloats |= cell.Floats is [_, ..];
    }
}
