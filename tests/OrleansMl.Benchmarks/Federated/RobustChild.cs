using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>Combines updates in memory by one rule, on as many threads as there are cores.</summary>
internal static class RobustChild
{
    public const string Name = "robust";

    private const int Updates = 100;

    private const int Repeats = 5;

    /// <summary>Prints the median time, and what the first call added to the process's memory at the most.</summary>
    public static int Run(string[] arguments)
    {
        var rule = RobustRules.Create(
            new AggregationSpec
            {
                Rule = arguments[0],
                Parameters = new Dictionary<string, double> { ["byzantine"] = 10, ["share"] = 0.1 },
            }
        )!;
        var elements = int.Parse(arguments[1], CultureInfo.InvariantCulture);
        var updates = new Windows(elements);
        var result = new Result(elements);
        using var workers = new RoundWorkers(Environment.ProcessorCount, "bench");
        File.WriteAllText("/proc/self/clear_refs", "5");
        var before = Memory("VmRSS");
        rule.Combine(updates, result, workers, CancellationToken.None);
        var mib = Memory("VmHWM") - before;
        var times = new List<double>();
        var used = Environment.CpuUsage.TotalTime;
        for (var i = 0; i < Repeats; i++)
        {
            var begin = Stopwatch.GetTimestamp();
            rule.Combine(updates, result, workers, CancellationToken.None);
            times.Add(Stopwatch.GetElapsedTime(begin).TotalMilliseconds);
        }
        used = Environment.CpuUsage.TotalTime - used;
        Console.WriteLine(
            JsonSerializer.Serialize(
                new
                {
                    ms = BenchRow.Median(times),
                    mib,
                    processor = used.TotalMilliseconds / Repeats,
                }
            )
        );
        return 0;
    }

    /// <summary>Reads a memory counter of this process, in MiB.</summary>
    private static double Memory(string key) =>
        double.Parse(
            File.ReadLines("/proc/self/status")
                .First(line => line.StartsWith(key, StringComparison.Ordinal))
                .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)[^2],
            CultureInfo.InvariantCulture
        ) / 1_024;

    private sealed class Windows : IUpdateWindows
    {
        private readonly float[][] _updates = new float[Updates][];

        public Windows(int elements)
        {
            for (var i = 0; i < Updates; i++)
            {
                var random = new SplitMix64((ulong)i);
                var values = _updates[i] = new float[elements];
                for (var j = 0; j < values.Length; j++)
                    values[j] = (float)random.NextDouble();
            }
        }

        public int Count => Updates;

        public long Elements => _updates[0].Length;

        public void Read(int update, long offset, Span<float> into) =>
            _updates[update].AsSpan((int)offset, into.Length).CopyTo(into);
    }

    private sealed class Result : IWindowSink
    {
        private readonly double[] _delta;

        public Result(int elements) => _delta = [.. Enumerable.Repeat(1.0, elements)];

        public void Write(long offset, ReadOnlySpan<double> delta) =>
            delta.CopyTo(_delta.AsSpan((int)offset));
    }
}
