using System.Runtime.InteropServices;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>
/// What a version's weights keep of its backtest: each series' latest window, and the model that was fitted before all windows. That
/// model can be scored out of sample on another version's windows too. Versions without that model have only the latest windows.
/// </summary>
public sealed class StoredBacktests
{
    private const string Prefix = "backtest.";
    private const string Keys = Prefix + "keys";
    private const string Ends = Prefix + "ends";
    private const string Points = Prefix + "points";
    private const string Fits = Prefix + "fits";
    private const string Graph = Prefix + "model";

    private readonly Dictionary<ulong, BacktestPoint[]> _windows = [];
    private readonly Dictionary<ulong, SeriesFit> _fits = [];
    private readonly SeriesFit? _unlisted;

    /// <summary>Reads a version's weights.</summary>
    /// <param name="weights">Null if the version has none.</param>
    public StoredBacktests(ForecastPlan plan, IReadOnlyList<SafetensorsTensor>? weights)
    {
        IsFitted =
            plan.Priors is not null
            || weights is null
            || weights.Any(tensor => !tensor.Name.StartsWith(Prefix, StringComparison.Ordinal));
        Model = weights?.FirstOrDefault(tensor => tensor.Name == Graph)?.Data ?? default;

        var keys = Read<ulong>(weights, Keys);
        var ends = Read<int>(weights, Ends);
        var points = Read<BacktestPoint>(weights, Points);
        for (var i = 0; i < keys.Length; i++)
            _windows[keys[i]] = points[(i == 0 ? 0 : ends[i - 1])..ends[i]].ToArray();

        foreach (var fit in Read<SeriesFit>(weights, Fits))
            _fits[fit.Key] = fit;
        if (_fits.Count > 0 || _windows.Count == 0)
            return;

        // The latest window ends with the last fitted value. A series without a window may have been fitted as far as any other.
        foreach (var (key, window) in _windows)
            _fits[key] = new(
                key,
                window[^1].Index,
                window[^1].Index - plan.Horizon,
                Windows: 1,
                Fold: 0
            );
        _unlisted = _fits.Values.MaxBy(fit => fit.End) with { Windows = 0 };
    }

    /// <summary>Whether the served model has trees or effects of known columns. Otherwise it reads only the values before an origin.</summary>
    public bool IsFitted { get; }

    /// <summary>The backtest's ONNX model, which has the version's signature and reads <see cref="HistoryFeatures.Fold"/>; may be empty.</summary>
    public ReadOnlyMemory<byte> Model { get; }

    /// <summary>Serializes a backtest.</summary>
    public static IEnumerable<SafetensorsTensor> ToArrays(
        IEnumerable<(string Key, IReadOnlyList<BacktestPoint> Points)> windows,
        IEnumerable<SeriesFit> fits,
        byte[] model
    )
    {
        List<ulong> keys = [];
        List<int> ends = [];
        List<BacktestPoint> points = [];
        foreach (var window in windows)
        {
            keys.Add(SeriesTable.HashOf(window.Key));
            points.AddRange(window.Points);
            ends.Add(points.Count);
        }
        return
        [
            ToArray(Keys, keys),
            ToArray(Ends, ends),
            ToArray(Points, points),
            ToArray(Fits, fits.ToList()),
            new(Graph, SafetensorsType.U8, [model.Length], model),
        ];
    }

    /// <summary>Returns a series' latest window; empty if the series was not backtested.</summary>
    public BacktestPoint[] WindowOf(string key) =>
        _windows.GetValueOrDefault(SeriesTable.HashOf(key), []);

    /// <summary>Returns how much of a series was fitted; null if training never saw it.</summary>
    public SeriesFit? FitOf(string key) =>
        _fits.TryGetValue(SeriesTable.HashOf(key), out var fit) ? fit : _unlisted;

    private static ReadOnlySpan<T> Read<T>(IReadOnlyList<SafetensorsTensor>? weights, string name)
        where T : struct =>
        weights?.FirstOrDefault(each => each.Name == name) is { } tensor
            ? MemoryMarshal.Cast<byte, T>(tensor.Data.Span)
            : [];

    private static SafetensorsTensor ToArray<T>(string name, List<T> values)
        where T : struct
    {
        var bytes = MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(values)).ToArray();
        return new SafetensorsTensor(name, SafetensorsType.U8, [bytes.Length], bytes);
    }
}
