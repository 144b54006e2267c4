using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core.Rounds;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>Our side of <see cref="AggregationBench"/>, in a process of its own.</summary>
internal static class AggregationChild
{
    public const string Name = "aggregation";

    /// <summary>Repetitions per process. The median includes the first, which pays for JIT compilation.</summary>
    public const int Repeats = 7;

    /// <summary>Runs one measurement and prints a line of JSON.</summary>
    public static int Run(string[] args)
    {
        var (count, elements, repeats) = (Number(args[0]), Number(args[1]), Number(args[2]));
        var updates = new UpdateSlice[count];
        for (var i = 0; i < count; i++)
        {
            var values = new float[elements];
            Array.Fill(values, 0.001f * (i + 1));
            updates[i] = new UpdateSlice(values, 600 + i);
        }
        var bits = FixedPointScale.Bits(600 + count, FixedPointScale.UsualValue, count);
        using var workers = new RoundWorkers(Environment.ProcessorCount, "sum");
        var times = new List<double>();
        var before = Resident("VmRSS");
        for (var i = 0; i < repeats; i++)
        {
            var begin = Stopwatch.GetTimestamp();
            using var sum = new FixedPointSum(elements);
            sum.AddMany(updates, bits, workers);
            times.Add(Stopwatch.GetElapsedTime(begin).TotalMilliseconds);
            Check(sum, updates, bits);
        }
        Console.WriteLine(
            JsonSerializer.Serialize(
                new Dictionary<string, double>
                {
                    ["milliseconds"] = BenchRow.Median(times),
                    ["models"] = (Resident("VmHWM") - before) / (elements * sizeof(float)),
                }
            )
        );
        return 0;
    }

    /// <summary>Verifies the computed sum.</summary>
    private static void Check(FixedPointSum sum, UpdateSlice[] updates, int bits)
    {
        var expected = updates.Sum(u => u.Coefficient * u.Values.Span[^1]);
        var last = new long[1];
        sum.Read(sum.Elements - 1, last);
        var actual = Math.ScaleB(last[0], -bits);
        if (Math.Abs(actual - expected) > 1e-6 * expected)
            throw new InvalidOperationException($"The sum is {actual}, expected {expected}.");
    }

    /// <summary>Bytes of this process in memory: now (VmRSS) or at most so far (VmHWM).</summary>
    private static double Resident(string line) =>
        1_024.0
        * Number(
            File.ReadLines("/proc/self/status")
                .First(l => l.StartsWith(line + ":", StringComparison.Ordinal))
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)[^2]
                .Trim()
        );

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
