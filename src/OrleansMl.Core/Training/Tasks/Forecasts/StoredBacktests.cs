using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Keeps each series' latest backtest window in a version's weights, for plots. A series is stored by the hash of its key.</summary>
public static class StoredBacktests
{
    private const string Keys = "backtest.keys";
    private const string Ends = "backtest.ends";
    private const string Points = "backtest.points";

    /// <summary>Serializes the windows.</summary>
    public static IEnumerable<SafetensorsTensor> ToArrays(
        IEnumerable<(string Key, IReadOnlyList<BacktestPoint> Points)> windows
    )
    {
        List<ulong> keys = [];
        List<int> ends = [];
        List<BacktestPoint> points = [];
        foreach (var window in windows)
        {
            keys.Add(HashOf(window.Key));
            points.AddRange(window.Points);
            ends.Add(points.Count);
        }
        return [ToArray(Keys, keys), ToArray(Ends, ends), ToArray(Points, points)];
    }

    /// <summary>Returns a series' window; empty if the series was not backtested.</summary>
    /// <param name="weights">Returns a tensor of the version's weights by name.</param>
    public static BacktestPoint[] Find(Func<string, SafetensorsTensor> weights, string key)
    {
        var position = Read<ulong>(weights, Keys).IndexOf(HashOf(key));
        var ends = Read<int>(weights, Ends);
        return position < 0
            ? []
            : Read<BacktestPoint>(weights, Points)[
                (position == 0 ? 0 : ends[position - 1])..ends[position]
            ]
                .ToArray();
    }

    private static ulong HashOf(string key) => XxHash64.HashToUInt64(Encoding.UTF8.GetBytes(key));

    private static ReadOnlySpan<T> Read<T>(Func<string, SafetensorsTensor> weights, string name)
        where T : struct => MemoryMarshal.Cast<byte, T>(weights(name).Data.Span);

    private static SafetensorsTensor ToArray<T>(string name, List<T> values)
        where T : struct
    {
        var bytes = MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(values)).ToArray();
        return new SafetensorsTensor(name, SafetensorsType.U8, [bytes.Length], bytes);
    }
}
