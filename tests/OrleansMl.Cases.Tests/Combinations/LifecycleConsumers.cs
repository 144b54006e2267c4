using System.Net.Http.Json;
using System.Text.Json;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using static OrleansMl.Cases.Tests.Combinations.CombinationSession;

namespace OrleansMl.Cases.Tests.Combinations;

/// <summary>The consumers that move, delete or replace a kind's model.</summary>
internal static class LifecycleConsumers
{
    private const int MaxPolls = 300;
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(200);

    /// <summary>The consumers that follow show that purging the copy leaves the original's files alone.</summary>
    public static async Task<Outcome> RestoredCopyAsync(CombinationSession session, ModelKind kind)
    {
        var copy = $"{kind.Model}-copied";
        await session.RunAsync("model", "copy", $"{kind.Model}@1", copy);
        await session.RunAsync("model", "delete", copy, "--force");
        await session.RunAsync("trash", "restore", "model", copy);

        return await PredictAndPurgeAsync(session, kind, copy);
    }

    public static async Task<Outcome> BundleAsync(CombinationSession session, ModelKind kind)
    {
        var (bundle, copy) = (session.Scratch($"{kind.Model}.omlbundle"), $"{kind.Model}-bundled");
        await session.RunAsync("model", "export", $"{kind.Model}@1", bundle);
        await session.RunAsync("model", "import", copy, bundle);

        return await PredictAndPurgeAsync(session, kind, copy);
    }

    /// <summary>Scores the rows as events, after an unrelated model has become the champion.</summary>
    public static async Task<Outcome> SubscriptionAsync(CombinationSession session, ModelKind kind)
    {
        var name = $"{kind.Model}-followed";
        var output = $"{name}-out";
        var topic = $"/api/v1/topics/{name}";
        await session.RunAsync("model", "copy", $"{kind.Model}@1", name);
        await session.RunAsync("topic", "create", name, "--partitions", "1");
        await session.RunAsync("topic", "create", output, "--partitions", "1");
        using var subscribed = await session.Http.PutAsJsonAsync(
            $"{topic}/subscriptions/score",
            new { model = name, output },
            Token
        );
        subscribed.EnsureSuccessStatusCode();
        await session.RunAsync("model", "copy", "mix-language@1", name);

        var moved = Read<ModelSnapshot>(
            (await session.RunAsync("model", "alias", name, "champion", "2")).Json
        );
        Assert.Single(moved.Effects!, effect => effect.Outcome == ChangeOutcomes.Stays);

        var rows = JsonSerializer.Deserialize<JsonElement[]>(
            await File.ReadAllTextAsync(await session.WriteTestJsonAsync(kind), Token)
        )!;
        var events = rows.Select((data, index) => new { id = $"{index}", data });
        using var published = await session.Http.PostAsJsonAsync(
            $"{topic}/events",
            new { events },
            Token
        );
        published.EnsureSuccessStatusCode();

        List<JsonElement> scored = [];
        for (var polls = 0; scored.Count < rows.Length && polls < MaxPolls; polls++)
        {
            await Task.Delay(PollPeriod, TimeProvider.System, Token);
            var page = await session.Http.GetFromJsonAsync<JsonElement>(
                $"/api/v1/topics/{output}/events?from=earliest&limit=1000",
                Token
            );
            scored = [.. page.GetProperty("events").EnumerateArray()];
        }
        await session.RunAsync("model", "delete", name, "--force", "--purge");

        var predictions = scored.Select(each =>
            Read<Prediction>(each.GetProperty("data").GetProperty("prediction")).Outputs
        );
        return new Outcome($"{kind.Model}@1")
        {
            Predictions = ScoringConsumers.ValuesOf(kind, predictions),
        };
    }

    /// <summary>Erases the customer of one training row, and retrains the models that are in use.</summary>
    public static async Task<ErasureReceipt> EraseAsync(CombinationSession session)
    {
        var email = session.Tables.First[40]["email"];
        var before = await ExportAsync();

        // The erasure is incomplete, because the affected models are not deleted.
        var run = await session.TryAsync(
            "erasure",
            "create",
            "--column",
            "email",
            email,
            "--retrain"
        );
        Assert.Equal(1, run.Code);

        Assert.Equal(
            before.Where(line => !line.Contains(email, StringComparison.Ordinal)),
            await ExportAsync()
        );
        return Read<ErasureReceipt>(run.Json);

        async Task<string[]> ExportAsync()
        {
            var path = session.Scratch($"mix-{Guid.NewGuid():N}.csv");
            await session.RunAsync("dataset", "export", "mix@2", path);
            return await File.ReadAllLinesAsync(path, Token);
        }
    }

    /// <summary>Returns the test metrics of the version that replaced version 1.</summary>
    public static async Task<Outcome> ReplacementAsync(
        CombinationSession session,
        ModelKind kind,
        ErasureReceipt receipt
    )
    {
        var affected = receipt.Models.Single(model => $"{model.Version}" == $"{kind.Model}@1");
        Assert.True(affected.Replacement is not null, string.Join(' ', affected.Notes));

        var original = await session.GetVersionAsync(kind.Model, "1");
        var replacement = await session.GetVersionAsync(
            kind.Model,
            $"{affected.Replacement.Value.Version}"
        );
        Assert.Equal(
            TrainingConsumers.EvaluationOf(original, "train").Examples - 1,
            TrainingConsumers.EvaluationOf(replacement, "train").Examples
        );
        return TrainingConsumers.Tested(kind, replacement);
    }

    private static async Task<Outcome> PredictAndPurgeAsync(
        CombinationSession session,
        ModelKind kind,
        string copy
    )
    {
        var copied = await ScoringConsumers.PredictRowsAsync(session, kind, $"{copy}@1");
        await session.RunAsync("model", "delete", copy, "--force", "--purge");
        return new Outcome($"{kind.Model}@1") { Predictions = copied.Predictions };
    }
}
