using System.Globalization;
using System.Text;
using System.Text.Json;
using OrleansMl.Cluster.Tests.Operations;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cluster.Tests.Datasets;

/// <summary>Jobs that three silos share, with default settings, against the same jobs on one silo.</summary>
[Trait("category", "cluster")]
public sealed class SharedJobsTests(ClusterFixture cluster)
{
    private const int Files = 8;
    private const int RowsPerFile = 150_000;
    private const string Header = "x,y,side,site\n";

    private readonly HashSet<string> _seenHelpers = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Model => $"{ClusterFixture.Model}@{cluster.UndisturbedVersion}";

    [Fact]
    public async Task An_import_a_scoring_job_and_an_evaluation_equal_those_of_one_silo_even_if_a_helper_is_killed()
    {
        var parts = Enumerable.Range(0, Files).Select(Draw).ToList();
        var files = parts.Select((rows, i) => Write($"part-{i}.csv", Header + rows)).ToList();
        var alone = await cluster.Client.Datasets.ImportAsync(
            "alone",
            [Write("all.csv", Header + string.Concat(parts))],
            cancellationToken: Token
        );

        var shared = await cluster.Client.Datasets.ImportAsync(
            "shared",
            files,
            cancellationToken: Token
        );

        Assert.InRange(await CountHelpedShardsAsync(), 1, Files - 1);
        Assert.Equal(alone.Reading, shared.Reading);
        Assert.Equal(await ExportAsync("alone"), await ExportAsync("shared"));

        // A job on a compute slot stays on its silo.
        const string OnSlot = ", compute: { accelerator: cpu }";
        Assert.Equal(await EvaluateAsync(OnSlot), await EvaluateAsync(""));
        Assert.InRange(await CountHelpedShardsAsync(), 1, shared.Shards.Count - 1);

        var onSlot = await EndAsync(await ScoreAsync($", output: on-slot{OnSlot}"));
        var job = await ScoreAsync(", output: despite-kill");
        var helper = await FindRunningHelperAsync();
        await cluster.Script.RunAsync("kill", helper.Spec.Needs.Silo!);
        await cluster.Script.RunAsync("scale", "3");
        job = await EndAsync(job);

        Assert.Equal(
            onSlot.Chunks.Select(chunk => chunk.Rows),
            job.Chunks.Select(chunk => chunk.Rows)
        );
        Assert.Equal(await ExportAsync("on-slot"), await ExportAsync("despite-kill"));
    }

    private Task<InferenceJobSnapshot> ScoreAsync(string keys) =>
        cluster.Client.Jobs.SubmitAsync(
            $"{{ model: {Model}, dataset: shared, keep: [site], chunk_rows: 30000{keys} }}",
            cancellationToken: Token
        );

    private async Task<InferenceJobSnapshot> EndAsync(InferenceJobSnapshot job)
    {
        var ended = await cluster.Client.Jobs.WatchAsync(job.Id, Token).LastAsync(Token);
        Assert.True(ended.Phase is InferenceJobPhase.Succeeded, ended.Error);
        return ended;
    }

    private async Task<string> EvaluateAsync(string keys)
    {
        var task = await cluster.Client.Work.SubmitAsync(
            "evaluate",
            $"{{ model: {Model}, against: {Model}, dataset: shared, slices: {{ site: site }}{keys} }}",
            cancellationToken: Token
        );
        task = await cluster.Client.Work.WatchAsync(task.Id, Token).LastAsync(Token);
        Assert.True(task.Phase is WorkPhase.Succeeded, task.Error);
        var slices = JsonSerializer
            .Deserialize<ModelComparison>(task.Result!, ContractsJson.Options)!
            .Slices;
        return JsonSerializer.Serialize(slices, ContractsJson.Options);
    }

    /// <summary>Returns the shards that helpers have computed since the last call.</summary>
    private async Task<int> CountHelpedShardsAsync()
    {
        var shards = 0;
        foreach (
            var helper in await cluster
                .Client.Work.ListAsync(cancellationToken: Token)
                .ToListAsync(Token)
        )
        {
            if (helper.Kind != "shards" || !_seenHelpers.Add(helper.Id))
                continue;

            var ended = await cluster.Client.Work.WatchAsync(helper.Id, Token).LastAsync(Token);
            if (ended.Result is { } result)
                shards += JsonSerializer
                    .Deserialize<JsonElement>(result)
                    .GetProperty("shards")
                    .GetInt32();
        }
        return shards;
    }

    private async Task<WorkSnapshot> FindRunningHelperAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (true)
        {
            await foreach (var task in cluster.Client.Work.ListAsync(cancellationToken: Token))
            {
                if (
                    task is { Kind: "shards", Phase: not WorkPhase.Queued }
                    && !_seenHelpers.Contains(task.Id)
                )
                    return await cluster.Client.Work.GetAsync(task.Id, Token);
            }
            await timer.WaitForNextTickAsync(Token);
        }
    }

    private async Task<ArtifactId> ExportAsync(string dataset)
    {
        var path = Path.Combine(cluster.Script.Folder, $"{dataset}-export.csv");
        await cluster.Client.Datasets.ExportAsync(
            dataset,
            version: null,
            path,
            new() { Split = "test" },
            Token
        );
        return ArtifactId.Of(await File.ReadAllBytesAsync(path, Token));
    }

    private string Write(string name, string text)
    {
        var path = Path.Combine(cluster.Script.Folder, name);
        File.WriteAllText(path, text);
        return path;
    }

    private static string Draw(int file)
    {
        var random = new Random(file);
        var text = new StringBuilder();
        for (var row = 0; row < RowsPerFile; row++)
            text.Append(
                CultureInfo.InvariantCulture,
                $"{random.NextDouble():F6},{random.NextDouble() - 0.5:F6},{(random.Next(2) == 0 ? "upper" : "lower")},site-{random.Next(5)}\n"
            );
        return text.ToString();
    }
}
