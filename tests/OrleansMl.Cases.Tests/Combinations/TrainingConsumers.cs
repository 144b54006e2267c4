using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Training;
using static OrleansMl.Cases.Tests.Combinations.CombinationSession;

namespace OrleansMl.Cases.Tests.Combinations;

/// <summary>The consumers that train a version, and report metrics that the worker computed on its own copy of the rows.</summary>
internal static class TrainingConsumers
{
    private const string Folds = "cross_validation: 3";

    public static async Task<Outcome> TrainingAsync(CombinationSession session, ModelKind kind) =>
        Tested(kind, await session.GetVersionAsync(kind.Model, "1"));

    public static async Task<Outcome> CrossValidationAsync(
        CombinationSession session,
        ModelKind kind
    )
    {
        var run = await session.TrainAsync(kind.Configuration(kind.Model, more: Folds));
        return CrossValidated(
            kind,
            await session.GetVersionAsync(kind.Model, $"{run.Version!.Value.Version}")
        );
    }

    public static async Task<Outcome> SearchAsync(CombinationSession session, ModelKind kind)
    {
        var search =
            $"{{ trials: 1, ensemble: 1, warm_start: false, budget: 10m, training: {kind.Configuration(kind.Model, more: Folds)} }}";
        var run = await session.RunAsync(
            "search",
            "create",
            await session.WriteAsync(search, "yaml")
        );

        var state = Read<SearchState>(run.Json.GetProperty("result"));
        var version = await session.GetVersionAsync(kind.Model, $"{state.Version!.Value.Version}");
        return Tested(kind, version) with
        {
            CrossValidated = MetricsOf(kind, state.Trials.Single().Metrics),
        };
    }

    public static async Task<Outcome> NewRowsAsync(CombinationSession session, ModelKind kind)
    {
        var run = await session.TrainAsync(
            kind.Configuration(
                kind.Model,
                datasetVersion: 2,
                $"start_from: {kind.Model}@1, rows: new, replay: 0, refit: false"
            )
        );

        var version = await session.GetVersionAsync(kind.Model, $"{run.Version!.Value.Version}");
        if (kind.IsImported)
        {
            Assert.Contains(version.Notes, note => note.Contains("all rows are new to it"));
            Assert.True(EvaluationOf(version, "train").Examples > session.Tables.Appended.Count);
            return Tested(kind, version);
        }

        Assert.Equal(session.Tables.Appended.Count, EvaluationOf(version, "train").Examples);
        Assert.Contains(EvaluationOf(version, "test").Metrics.Keys, metric =>
            metric.EndsWith("forgetting", StringComparison.Ordinal)
        );
        return Tested(kind, version);
    }

    /// <summary>Runs an update with the default settings, which may hold out the newest rows for its scores.</summary>
    public static async Task<Outcome> UpdateAsync(CombinationSession session, ModelKind kind)
    {
        var run = await session.TrainAsync(
            kind.Configuration(
                kind.Model,
                datasetVersion: 2,
                $"start_from: {kind.Model}@1, rows: new"
            )
        );

        // Its own scores describe other rows than the test split, so the version is evaluated again.
        return await ScoringConsumers.EvaluateTaskAsync(session, kind, $"{run.Version}");
    }

    public static async Task<Outcome> FlowAsync(CombinationSession session, ModelKind kind)
    {
        var flow = await session.RunAsync("flow", "from-run", kind.Model, kind.Model);
        Assert.Contains("{ dataset: mix }", flow.Json.GetProperty("document").GetString());
        await session.RunAsync("flow", "run", kind.Model);

        var version = await session.GetVersionAsync(kind.Model, "latest");
        Assert.StartsWith($"{kind.Model}-run-", $"{version.Lineage.Run}");
        Assert.Equal("mix@2", $"{version.Lineage.Data!.Source}");
        return Tested(kind, version);
    }

    public static Outcome Tested(ModelKind kind, ModelVersionSnapshot version) =>
        new($"{version.Id}") { Metrics = MetricsOf(kind, EvaluationOf(version, "test").Metrics) };

    private static Outcome CrossValidated(ModelKind kind, ModelVersionSnapshot version) =>
        Tested(kind, version) with
        {
            CrossValidated = MetricsOf(kind, EvaluationOf(version, "cross_validation").Metrics),
        };

    public static Evaluation EvaluationOf(ModelVersionSnapshot version, string split) =>
        version.Evaluations.Single(evaluation => evaluation.Split == split);

    private static List<double> MetricsOf(
        ModelKind kind,
        IReadOnlyDictionary<string, double> metrics
    ) =>
        [
            .. kind.Targets.Select(target =>
                metrics[kind.Targets.Length == 1 ? target.Metric : $"{target.Name}_{target.Metric}"]
            ),
        ];
}
