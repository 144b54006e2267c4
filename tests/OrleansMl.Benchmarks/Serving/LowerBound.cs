namespace OrleansMl.Benchmarks.Serving;

/// <summary>Compares a <see cref="BareServer"/> with the plain service, to show which one-row ratios this machine allows.</summary>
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
        await using var peer = await PeerProcess.StartAsync(
            [$"{Model}={model}"],
            cancellationToken
        );
        await using var polling = await StartBareAsync(polls: true);
        await using var sleeping = await StartBareAsync(polls: false);

        // The plain service needs several turns until .NET has optimized its code.
        for (var turn = 0; turn < 3 && !options.IsSmokeTest; turn++)
            await LoadAsync(peer);

        List<ServingFigures> peerRounds = [];
        List<ServingFigures> pollingRounds = [];
        List<ServingFigures> sleepingRounds = [];
        for (var round = 0; round < options.Rounds; round++)
        {
            pollingRounds.Add(await LoadAsync(polling));
            peerRounds.Add(await LoadAsync(peer));
            sleepingRounds.Add(await LoadAsync(sleeping));
        }

        return
        [
            .. Rows("bare server that polls", pollingRounds, peerRounds),
            .. Rows("bare server that sleeps", sleepingRounds, peerRounds),
        ];

        Task<PeerProcess> StartBareAsync(bool polls) =>
            PeerProcess.StartAsync(
                BareServer.Name,
                [model, $"{request.Length}", $"{polls}"],
                cancellationToken
            );

        Task<ServingFigures> LoadAsync(PeerProcess server) =>
            ServingBench.LoadAsync(
                [server.Url],
                [server.ProcessId],
                callers: 1,
                request,
                folder,
                cancellationToken,
                scale: options.Scale
            );
    }

    private static BenchRow[] Rows(
        string server,
        List<ServingFigures> bare,
        List<ServingFigures> peer
    )
    {
        return [Row("CPU per request", f => f.Processor), Row("p50", f => f.Median)];

        BenchRow Row(string name, Func<ServingFigures, double> figure) =>
            BenchRow.Against(
                $"{server}: {name}",
                "µs",
                [.. bare.Select(figure)],
                [.. peer.Select(figure)],
                largerIsBetter: false
            ) with
            {
                Goal = "none",
                Met = true,
            };
    }
}
