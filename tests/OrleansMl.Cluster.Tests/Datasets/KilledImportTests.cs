using System.Globalization;
using System.Text.Json;
using OrleansMl.Cluster.Tests.Operations;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cluster.Tests.Datasets;

[Trait("category", "cluster")]
public sealed class KilledImportTests(ClusterFixture cluster, ITestOutputHelper output)
{
    private const int Rows = 1_000_000;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_import_whose_silo_is_killed_returns_the_same_manifest_as_an_undisturbed_one()
    {
        var csv = Path.Combine(cluster.Script.Folder, "readings.csv");
        await WriteAsync(csv);
        var undisturbed = await ImportAsync("steady", csv);

        List<AttemptOutcome> outcomes;
        var tries = 0;
        do
        {
            var name = $"killed-{++tries}";
            var import = ImportAsync(name, csv);
            var work = await RunningAsync();
            var silo = work.Attempts[^1].Slot.Split('/')[0];
            output.WriteLine(
                $"{silo} is killed at {work.Progress!.Done} of {work.Progress.Total} bytes"
            );
            await cluster.Script.RunAsync("kill", silo);
            await cluster.Script.RunAsync("scale", "3");
            var manifest = await import;

            Assert.Equal(Text(undisturbed), Text(manifest));
            Assert.Equal(Rows, manifest.Rows);
            Assert.Single((await cluster.Client.Datasets.GetAsync(name, Token)).Versions);
            var done = await cluster.Client.Work.GetAsync(work.Id, Token);
            outcomes = [.. done.Attempts.Select(attempt => attempt.Outcome)];
            // Retry if the import finished before the kill.
        } while (outcomes is [AttemptOutcome.Succeeded] && tries < 4);
        Assert.Equal([AttemptOutcome.LeaseLost, AttemptOutcome.Succeeded], outcomes);
    }

    private Task<DatasetManifest> ImportAsync(string name, string csv) =>
        cluster.Client.Datasets.ImportAsync(name, [csv], cancellationToken: Token);

    /// <summary>The import, once it has read a quarter of its file.</summary>
    private async Task<WorkSnapshot> RunningAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (true)
        {
            await foreach (
                var found in cluster.Client.Work.ListAsync([WorkPhase.Running], 1, Token)
            )
                return await cluster
                    .Client.Work.WatchAsync(found.Id, Token)
                    .FirstAsync(
                        seen =>
                            seen.EndedAt is not null
                            || seen.Progress?.Done > seen.Progress?.Total / 4,
                        Token
                    );
            await timer.WaitForNextTickAsync(Token);
        }
    }

    private static string Text(DatasetManifest manifest) =>
        JsonSerializer.Serialize(
            manifest with
            {
                Id = new DatasetVersionId("any", 1),
                CreatedAt = default,
            },
            ContractsJson.Options
        );

    private static async Task WriteAsync(string path)
    {
        var random = new Random(7);
        await using var file = File.CreateText(path);
        await file.WriteLineAsync("id,level,drift,site", Token);
        for (var row = 0; row < Rows; row++)
            await file.WriteLineAsync(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{row},{random.NextDouble():F6},{random.NextDouble() - 0.5:F6},site-{random.Next(20)}"
                ),
                Token
            );
    }
}
