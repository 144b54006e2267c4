using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Features.Windows;

/// <summary>
/// The result of a <see cref="Window"/> while events enter and leave it in any order, in logarithmic time per change. Sums use a segment
/// tree like extremes do: subtracting an outlier that leaves would keep its rounding error. Not thread-safe.
/// </summary>
internal sealed class RunningAggregate
{
    private readonly Window _window;
    private readonly CompensatedSum[]? _sums;
    private readonly int[]? _best;
    private readonly Dictionary<long, int> _numbers = [];
    private readonly Dictionary<string, int> _texts = [];
    private long _count;

    public RunningAggregate(Window window, int events)
    {
        _window = window;
        if (window.Take is FeatureAggregation.Sum or FeatureAggregation.Mean)
            _sums = new CompensatedSum[2 * events];
        if (
            window.Take
            is FeatureAggregation.Min
                or FeatureAggregation.Max
                or FeatureAggregation.Last
        )
            _best = [.. Enumerable.Repeat(-1, 2 * events)];
    }

    public long Result =>
        _window.Take switch
        {
            FeatureAggregation.Count => _count,
            FeatureAggregation.Distinct => _numbers.Count + _texts.Count,
            FeatureAggregation.Sum or FeatureAggregation.Mean => _window.ResultOf(
                _sums![1],
                _count
            ),
            _ => _best![1],
        };

    /// <summary>Adds an event to the window, or removes one that is in it.</summary>
    public void Change(in FeatureBlock events, int index, bool enters)
    {
        var change = enters ? 1 : -1;
        _count += change;
        var leaf = events.Count + index;
        if (_sums is not null)
        {
            _sums[leaf] = enters ? new(_window.NumberOf(events, index)) : default;
            for (var node = leaf / 2; node > 0; node /= 2)
                _sums[node] = _sums[2 * node].Add(_sums[(2 * node) + 1]);
        }
        else if (_best is not null)
        {
            _best[leaf] = enters ? index : -1;
            for (var node = leaf / 2; node > 0; node /= 2)
                _best[node] = _window.Choose(events, _best[2 * node], _best[(2 * node) + 1]);
        }
        else if (_window is { Take: FeatureAggregation.Distinct, Of: ColumnKind.Text })
            Count(_texts, Encoding.UTF8.GetString(events.TextOf(index, _window.Value)), change);
        else if (_window.Take is FeatureAggregation.Distinct)
            Count(_numbers, _window.DistinctBitsOf(events, index), change);
    }

    private static void Count<T>(Dictionary<T, int> counts, T value, int change)
        where T : notnull
    {
        ref var count = ref CollectionsMarshal.GetValueRefOrAddDefault(counts, value, out _);
        count += change;
        if (count == 0)
            counts.Remove(value);
    }
}
