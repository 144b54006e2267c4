using System.Text.Json;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Benchmarks.Tracking;

namespace OrleansMl.Benchmarks.WebConsole;

/// <summary>
/// Times the run list and a comparison of ten runs in the console and in MLflow's UI, with the same runs and the same browser. An unmeasured
/// first visit fills the browser's cache, so the download of MLflow's scripts does not count.
/// </summary>
internal static class ExperimentsPart
{
    private const int ComparedRuns = 10;

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        string folder,
        CancellationToken token
    )
    {
        if (!HeadlessBrowser.IsInstalled)
            return [BenchRow.Skipped("experiments", "install the package chromium-headless-shell")];

        var count = Math.Max(2 * ComparedRuns, (int)(10_000 * options.Scale));
        await using var silo = options.Keep is null
            ? await BenchSilo.StartAsync(["gateway", "serve"], token)
            : await BenchSilo.StartInAsync(options.Keep, ["gateway", "serve"], [], token);
        var problem = await PythonPeer.FindProblemAsync(options, ["mlflow"], token);
        await using var mlflow = problem is null
            ? await MlflowServer.StartAsync(options, token)
            : null;
        await Task.WhenAll(
            SeededRuns.WriteToSiloAsync(silo.Folder, SweepRuns.Generate(count), token),
            mlflow is null
                ? Task.CompletedTask
                : Task.Run(
                    () =>
                        SeededRuns.WriteToMlflowAsync(
                            mlflow.Database,
                            SweepRuns.Generate(count),
                            token
                        ),
                    token
                )
        );

        await using var browser = await HeadlessBrowser.StartAsync(folder, token);
        List<BenchRow> rows = [];
        foreach (var page in PagesOf(count))
        {
            var (ours, peer) = (new List<double>(), new List<double>());
            for (var round = 0; round <= options.Rounds; round++)
            {
                var keep = round == 0 ? options.Keep : null;
                ours.Add(await VisitAsync($"{silo.Url}{page.Ours}", page, keep, "console"));
                if (mlflow is not null)
                    peer.Add(await VisitAsync($"{mlflow.Url}{page.Peer}", page, keep, "mlflow"));
            }

            rows.Add(
                BenchRow.Against(
                    $"{page.Name} with {count:N0} runs, against MLflow {mlflow?.Version}",
                    "ms",
                    ours[1..],
                    [.. peer.Skip(1)],
                    largerIsBetter: false,
                    problem ?? "",
                    limit: 0.5
                )
            );
        }
        return rows;

        async Task<double> VisitAsync(string url, PagePair page, string? keep, string side)
        {
            var milliseconds = await browser.TimeAsync(url, page.Texts, token);
            if (keep is not null)
            {
                // MLflow draws its charts after its text.
                await Task.Delay(TimeSpan.FromSeconds(5), TimeProvider.System, token);
                var name = $"{side}-{page.Name.Replace(' ', '-')}.png";
                await browser.SaveScreenshotAsync(Path.Combine(keep, name), token);
            }

            await browser.LeaveAsync(token);
            return milliseconds;
        }
    }

    private static PagePair[] PagesOf(int count)
    {
        var compared = Enumerable
            .Range(0, ComparedRuns)
            .Select(i => i * (count / ComparedRuns))
            .Select(SweepRuns.InfoOf)
            .ToList();
        var ids = compared.ConvertAll(run => run.Id);
        return
        [
            new(
                "run list",
                "console/experiments?experiment=Default",
                "#/experiments/0/runs",
                [SweepRuns.NameOf(count - 1), SweepRuns.NameOf(count - ComparedRuns)]
            ),
            new(
                "comparison of ten",
                $"console/experiments/compare?run={string.Join("&run=", ids)}",
                $"#/compare-runs?runs={JsonSerializer.Serialize(ids)}&experiments=[\"0\"]",
                [.. compared.Select(run => run.Name), "learning_rate", "test_accuracy"]
            ),
        ];
    }

    private sealed record PagePair(string Name, string Ours, string Peer, string[] Texts);
}
