using System.Globalization;
using System.Text.Json;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>
/// Compares update summation with two baselines: NumPy (Debian's python3-numpy) adding in place to 32-bit floats, the minimum for a Python
/// server; and the approach of Flower's <c>aggregate</c>, which deserializes the arrays, weights them into new ones and adds those. Ours reads
/// the bytes in place, multiplies each update by its coefficient and sums in 64-bit integers. All have the updates in memory and allocate a new
/// sum each time. Each measurement runs in its own process, alternating between implementations.
/// </summary>
internal static class AggregationBench
{
    private const string Python = "/usr/bin/python3";

    /// <summary>A 64-bit sum takes twice the model's size; the rest is headroom for the threads.</summary>
    private const double MostModels = 3;

    private const double MostOfPlain = 0.1;
    private const string InPlace = "in place";

    private const string Peer = """
        import functools, io, json, statistics, sys, time
        import numpy
        count, elements, repeats = map(int, sys.argv[1:4])
        updates = [numpy.full(elements, 0.001 * (i + 1), numpy.float32) for i in range(count)]
        def write(update):
            file = io.BytesIO()
            numpy.save(file, update, allow_pickle=False)
            return file.getvalue()
        if sys.argv[4] != "in place":
            updates = [write(update) for update in updates]
        times = []
        for _ in range(repeats):
            begin = time.perf_counter()
            if sys.argv[4] == "in place":
                total = numpy.zeros(elements, numpy.float32)
                for update in updates:
                    total += update
            else:
                arrays = [numpy.load(io.BytesIO(update), allow_pickle=False) for update in updates]
                weighted = [array * (600 + i) for i, array in enumerate(arrays)]
                total = functools.reduce(numpy.add, weighted) / sum(range(600, 600 + count))
                del arrays, weighted
            times.append((time.perf_counter() - begin) * 1e3)
            # A round's sum is gone before the next one comes; kept, it would keep the whole heap from the system.
            del total
        print(json.dumps({"milliseconds": statistics.median(times), "version": numpy.__version__}))
        """;

    private static readonly (int Updates, int Elements, double? Limit)[] Sizes =
    [
        (100, 1_200_000, 120),
        (10, 25_000_000, null),
    ];

    public static async Task<BenchReport> RunAsync(BenchOptions options, CancellationToken stop)
    {
        var folder = Directory.CreateTempSubdirectory("oml-bench-");
        try
        {
            var script = Path.Combine(folder.FullName, "sum.py");
            await File.WriteAllTextAsync(script, Peer, stop);
            var (peer, problem) = await DescribePeerAsync(script, stop);
            var rows = new List<BenchRow>();
            foreach (var (updates, elements, limit) in Sizes)
                rows.AddRange(
                    await CompareAsync(
                        script,
                        updates,
                        options.Scaled(elements),
                        limit,
                        problem,
                        options.Rounds,
                        stop
                    )
                );
            return new BenchReport($"{BenchReport.DescribeMachine()}; peer: {peer}", rows);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<IReadOnlyList<BenchRow>> CompareAsync(
        string script,
        int updates,
        int elements,
        double? limit,
        string? problem,
        int rounds,
        CancellationToken stop
    )
    {
        var (ours, theirs, plain) = (new List<double>(), new List<double>(), new List<double>());
        var memory = new List<double>();
        string[] sizes = [$"{updates}", $"{elements}", $"{AggregationChild.Repeats}"];
        for (var round = 1; round <= rounds; round++)
        {
            // Alternate which side runs first, to avoid order bias.
            if (round % 2 == 1)
                await MeasureOursAsync();
            if (problem is null)
            {
                theirs.Add(Milliseconds(await MeasurePeerAsync(script, [.. sizes, InPlace], stop)));
                plain.Add(Milliseconds(await MeasurePeerAsync(script, [.. sizes, "plain"], stop)));
            }
            if (round % 2 == 0)
                await MeasureOursAsync();
        }
        var name = string.Create(
            CultureInfo.InvariantCulture,
            $"{updates} updates of {elements:N0} floats"
        );
        List<BenchRow> rows =
        [
            BenchRow.Against(name, "ms", ours, theirs, largerIsBetter: false, problem ?? ""),
            BenchRow.Against(
                $"{name}: read, weighted, added",
                "ms",
                ours,
                plain,
                largerIsBetter: false,
                problem ?? "",
                MostOfPlain
            ),
            BenchRow.Below($"{name}: memory for it", "models", memory, MostModels),
        ];
        if (limit is { } most)
            rows.Add(BenchRow.Below($"{name}: time alone", "ms", ours, most));
        return rows;

        async Task MeasureOursAsync()
        {
            var result = await Measurement.RunSelfAsync(
                [AggregationChild.Name, .. sizes],
                new Dictionary<string, string>(),
                stop
            );
            ours.Add(Milliseconds(result));
            memory.Add(result.GetProperty("models").GetDouble());
        }
    }

    private static double Milliseconds(JsonElement result) =>
        result.GetProperty("milliseconds").GetDouble();

    private static Task<JsonElement> MeasurePeerAsync(
        string script,
        string[] sizes,
        CancellationToken stop
    ) => Measurement.RunAsync(Python, [script, .. sizes], new Dictionary<string, string>(), stop);

    /// <summary>Returns the peer's description and, if it is unusable, the reason.</summary>
    private static async Task<(string Peer, string? Problem)> DescribePeerAsync(
        string script,
        CancellationToken stop
    )
    {
        try
        {
            var result = await MeasurePeerAsync(script, ["1", "1", "1", InPlace], stop);
            return ($"numpy {result.GetProperty("version").GetString()}", null);
        }
        catch (Exception error)
            when (error is InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            return ("none", $"the peer doesn't run; install python3-numpy ({error.Message})");
        }
    }
}
