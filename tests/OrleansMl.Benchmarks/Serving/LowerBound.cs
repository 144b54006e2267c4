using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;

namespace OrleansMl.Benchmarks.Serving;

/// <summary>Compares a silo's one-row requests with a <see cref="BareServer"/>, which is as fast as this machine allows.</summary>
internal static class LowerBound
{
    public const string Name = "lower-bound";

    private const string Model = "small";

    public static async Task<List<BenchRow>> MeasureAsync(
        BenchOptions options,
        string model,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var request = LoadRequest.PeerBinary(Model, 1);
        await using var silo = await BenchSilo.StartAsync(["gateway", "serve"], cancellationToken);
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        await client.Models.ImportAsync(Model, model, cancellationToken: cancellationToken);
        await using var polling = await StartBareAsync(polls: true);
        await using var sleeping = await StartBareAsync(polls: false);

        // The silo needs several turns until .NET has optimized its code.
        for (var turn = 0; turn < 5 && !options.IsSmokeTest; turn++)
            await LoadAsync(silo.Url, silo.ProcessId, ServingBench.OneRow);

        List<ServingFigures> siloRounds = [];
        List<ServingFigures> pollingRounds = [];
        List<ServingFigures> sleepingRounds = [];
        for (var round = 0; round < options.Rounds; round++)
        {
            pollingRounds.Add(await LoadAsync(polling.Url, polling.ProcessId, request));
            siloRounds.Add(await LoadAsync(silo.Url, silo.ProcessId, ServingBench.OneRow));
            sleepingRounds.Add(await LoadAsync(sleeping.Url, sleeping.ProcessId, request));
        }

        return
        [
            .. Rows("against a bare server that polls", pollingRounds, siloRounds),
            .. Rows("against a bare server that sleeps", sleepingRounds, siloRounds),
        ];

        Task<PeerProcess> StartBareAsync(bool polls) =>
            PeerProcess.StartAsync(
                BareServer.Name,
                [model, $"{request.Length}", $"{polls}"],
                cancellationToken
            );

        Task<ServingFigures> LoadAsync(Uri url, int process, byte[] message) =>
            ServingBench.LoadAsync(
                [url],
                [process],
                callers: 1,
                message,
                folder,
                cancellationToken,
                scale: options.Scale
            );
    }

    private static BenchRow[] Rows(
        string server,
        List<ServingFigures> bare,
        List<ServingFigures> silo
    )
    {
        return [Row("CPU per request", f => f.Processor), Row("p50", f => f.Median)];

        BenchRow Row(string name, Func<ServingFigures, double> figure) =>
            BenchRow.Against(
                $"{server}: {name}",
                "µs",
                [.. silo.Select(figure)],
                [.. bare.Select(figure)],
                largerIsBetter: false
            ) with
            {
                Goal = "none",
                Met = true,
            };
    }
}
