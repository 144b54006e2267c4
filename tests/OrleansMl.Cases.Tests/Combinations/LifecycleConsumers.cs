using OrleansMl.Contracts.Erasure;
using static OrleansMl.Cases.Tests.Combinations.CombinationSession;

namespace OrleansMl.Cases.Tests.Combinations;

/// <summary>The consumers that move, delete or replace a kind's model.</summary>
internal static class LifecycleConsumers
{
    /// <summary>The consumers that follow show that purging the copy leaves the original's files alone.</summary>
    public static async Task<Outcome> RestoredCopyAsync(CombinationSession session, ModelKind kind)
    {
        var copy = $"{kind.Model}-copied";
        await session.RunAsync("model", "copy", $"{kind.Model}@1", copy);
        await session.RunAsync("model", "rm", copy, "--force");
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

    /// <summary>Erases the customer of one training row, and retrains the models that are in use.</summary>
    public static async Task<ErasureReceipt> EraseAsync(CombinationSession session)
    {
        var email = session.Tables.First[40]["email"];
        var before = await ExportAsync();

        // The erasure is incomplete, because the affected models are not deleted.
        var run = await session.TryAsync("erasure", "run", "--column", "email", email, "--retrain");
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
        await session.RunAsync("model", "rm", copy, "--force", "--purge");
        return new Outcome($"{kind.Model}@1") { Predictions = copied.Predictions };
    }
}
