using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;

namespace OrleansMl.Benchmarks.Serving;

/// <summary>
/// Compares the per-request cost of a two-silo and a one-silo cluster. Each has its own PostgreSQL server; they alternate, with the same total
/// number of callers.
/// </summary>
internal static class SiloPairs
{
    private const int Callers = 64;
    private const double Limit = 1.1;
    private const string Model = "small";
    private const string Name = "two silos / one: CPU of the silos a request";

    // The number of full-load windows after which tiered JIT compilation has finished.
    private const int WarmUps = 3;

    public static async Task<BenchRow> MeasureAsync(
        BenchOptions options,
        string model,
        string folder,
        CancellationToken cancellationToken
    )
    {
        await using var one = await BenchCluster.StartAsync(silos: 1, cancellationToken);
        await using var two = await BenchCluster.StartAsync(silos: 2, cancellationToken);
        return await CompareAsync(
            options,
            [.. one.Silos],
            [.. two.Silos],
            model,
            folder,
            cancellationToken
        );
    }

    private static async Task<BenchRow> CompareAsync(
        BenchOptions options,
        BenchSilo[] one,
        BenchSilo[] two,
        string model,
        string folder,
        CancellationToken cancellationToken
    )
    {
        foreach (var silo in (BenchSilo[])[one[0], two[0]])
        {
            using var client = new OrleansMlClient(
                new OrleansMlClientOptions { Endpoints = [silo.Url] }
            );
            await client.Models.ImportAsync(Model, model, cancellationToken: cancellationToken);
        }
        // Warm up each silo under the full load, so that all are equally warm.
        foreach (var silo in (BenchSilo[])[.. one, .. two])
        {
            for (var window = 0; window < WarmUps; window++)
                await LoadAsync([silo], options.Scale, folder, cancellationToken);
        }
        var (ones, twos) = (new List<double>(), new List<double>());
        for (var round = 0; round < options.Rounds; round++)
        {
            // Alternate which side runs first, to avoid order bias.
            foreach (var isPair in round % 2 == 0 ? [true, false] : (bool[])[false, true])
                (isPair ? twos : ones).Add(
                    await LoadAsync(isPair ? two : one, options.Scale, folder, cancellationToken)
                );
            Console.Error.WriteLine($"silos: two {twos[^1]:0.0} µs CPU, one {ones[^1]:0.0} µs CPU");
        }
        return BenchRow.Against(Name, "µs", twos, ones, false, limit: Limit);
    }

    private static async Task<double> LoadAsync(
        BenchSilo[] silos,
        double scale,
        string folder,
        CancellationToken cancellationToken
    ) =>
        (
            await ServingBench.LoadAsync(
                silos.Select(silo => silo.Url),
                silos.Select(silo => silo.ProcessId),
                Callers,
                ServingBench.OneRow,
                folder,
                cancellationToken,
                scale: scale
            )
        ).Processor;
}
