using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>
/// Proposals for numbers and vectors. They start at a random corner of the allowed box and flip one value at a time, which finds the
/// worst case of a linear model. The remaining rounds redraw a few values at once, which helps on the plateaus of trees.
/// </summary>
internal sealed class NumberProposals : IProposals
{
    private const double InteriorShare = 0.2;

    private readonly (AttackedFeature Feature, int Element)[] _cells;
    private readonly ReportRows _origin;
    private readonly double _epsilon;
    private readonly int _flippedAtOnce;

    public NumberProposals(
        IEnumerable<AttackedFeature> features,
        ReportRows origin,
        double epsilon,
        int rounds
    )
    {
        _cells = [.. features.SelectMany(f => Enumerable.Range(0, f.Width).Select(i => (f, i)))];
        _origin = origin;
        _epsilon = epsilon;
        _flippedAtOnce = (int)Math.Ceiling(_cells.Length / Math.Max(1, 0.7 * rounds));
    }

    /// <inheritdoc/>
    public void Apply(ReportRows target, int at, int row, int round, ref SplitMix64 random)
    {
        if (round == 0)
        {
            for (var cell = 0; cell < _cells.Length; cell++)
                Set(target, at, row, cell, random.NextBelow(2));
            return;
        }

        var first = (long)(round - 1) * _flippedAtOnce;
        if (first < _cells.Length)
        {
            var end = Math.Min(_cells.Length, first + _flippedAtOnce);
            for (var cell = (int)first; cell < end; cell++)
                Set(target, at, row, cell, position: null);
            return;
        }

        for (var left = random.NextBelow(Math.Max(2, _cells.Length / 3)); left >= 0; left--)
        {
            var position =
                random.NextDouble() < InteriorShare ? random.NextDouble() : random.NextBelow(2);
            Set(target, at, row, (int)random.NextBelow(_cells.Length), position);
        }
    }

    /// <summary>Sets a value to a position from 0 (its lowest) to 1 (its highest); null moves it to the farther end.</summary>
    private void Set(ReportRows target, int at, int row, int cell, double? position)
    {
        var (feature, element) = _cells[cell];
        var original = ColumnElements.Number(
            _origin.Columns[feature.Index],
            (row * feature.Width) + element
        );
        if (!double.IsFinite(original))
            return;

        // A value that is already outside the valid range may stay where it is.
        var range = feature.Range!;
        var radius = range.RadiusAt(_epsilon);
        var low = Math.Max(original - radius, Math.Min(original, range.Minimum));
        var high = Math.Min(original + radius, Math.Max(original, range.Maximum));

        var column = target.Columns[feature.Index];
        var index = (at * feature.Width) + element;
        position ??= ColumnElements.Number(column, index) > (low + high) / 2 ? 0 : 1;
        ColumnElements.SetNumber(column, index, double.Lerp(low, high, position.Value));
    }
}
