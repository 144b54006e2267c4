using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Increments.Rows;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>Scores the judged fit of a run with a refit, and compares it with the start version.</summary>
internal sealed class RefitScores(
    RefitMembers members,
    TrainingPlan plan,
    DatasetManifest dataset,
    IReadOnlyList<IFittedModel> judged
)
{
    /// <summary>The test rows are compared in this many consecutive blocks, because neighboring rows may be correlated.</summary>
    private const int Blocks = 30;
    private const double Tolerance = 0.02;

    private readonly IReadOnlyList<OutputBaseline> _baselines = BaselinesOf(members, plan.Model);

    /// <summary>The warnings about new classes and about a decline from the start version.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>Scores the rows of a split.</summary>
    public ModelMetrics Score(ModelPlan model, int[] rows)
    {
        var metrics = new ModelMetrics(model.Heads, _baselines);
        Add(model, judged, rows, [metrics]);
        return metrics;
    }

    /// <summary>Returns the evaluations of the splits that have rows. Those of an update describe its new rows.</summary>
    public IEnumerable<Evaluation> Evaluate(ModelPlan model)
    {
        var rows = members.Rows;
        var learned = rows.Learned(isServed: false) is [_, ..] added
            ? added
            : rows.With(RowRoles.Recent | RowRoles.Sample);
        var train = plan.Update is null ? learned : RowTables.Thin(learned);
        yield return Score(model, train).ToEvaluation("train");
        if (rows.With(RowRoles.Validation) is [_, ..] validation)
            yield return Score(model, validation)
                .ToEvaluation(members.Take(validation, "validation"));
        if (rows.With(RowRoles.Test) is [_, ..] test)
            yield return EvaluateTest(model, test);
    }

    /// <summary>The sample overrepresents rare classes, so the first output's baseline is weighted back to the dataset's proportions.</summary>
    private static IReadOnlyList<OutputBaseline> BaselinesOf(RefitMembers members, ModelPlan model)
    {
        var rows = members.Rows;
        var learned = rows.Learned(isServed: false, RowRoles.Sample);
        var table = members.Take(learned);
        var baselines = TargetBaselines.Of(model.Heads, table);
        if (!rows.HasClasses || rows.OldRows.Count == 0)
            return baselines;

        var all = rows.OldRows.Values.Sum() + rows.Learned(isServed: false).Length;
        var counts = new double[baselines[0].ClassRows.Count];
        foreach (var (row, weight) in rows.BalancingWeights(learned).Index())
            counts[(int)table.Targets[0].Read(row)] += weight * all / learned.Length;
        return
        [
            OutputBaseline.OfClasses(Array.ConvertAll(counts, count => (long)Math.Round(count))),
            .. baselines.Skip(1),
        ];
    }

    private Evaluation EvaluateTest(ModelPlan model, int[] test)
    {
        var recent = Score(model, test).ToEvaluation(members.Take(test, "test"));
        var rows = members.Rows.With(RowRoles.Test | RowRoles.EarlierTest);
        var table = members.Take(rows, "test");
        var starts = members
            .Members.Select(member => member.OpenStart())
            .OfType<IFittedModel>()
            .ToList();
        try
        {
            // Following a drift costs accuracy on old rows, so the general warnings of a warm start would mislead, unless nothing was replayed.
            var all = PerVersionEvaluation.Of(
                table,
                model,
                starts.Count == judged.Count ? plan.Continuation : null,
                dataset,
                since => PartsOf(judged, since),
                since => PartsOf(starts, since),
                warnings: members.Rows.With(RowRoles.Sample).Length == 0 ? Warnings : []
            );
            if (plan.Continuation is { } continuation)
                Warnings.AddRange(WarmStartWarnings.OfNewClasses(model, continuation, all));
            if (starts.Count == judged.Count && DescribeDecline(starts, test) is { } decline)
                Warnings.Add(decline);
            var forgetting = all.Metrics.Where(metric =>
                metric.Key.EndsWith(MetricNames.Forgetting, StringComparison.Ordinal)
            );
            return recent with
            {
                Metrics = recent.Metrics.UnionBy(forgetting, metric => metric.Key).ToDictionary(),
                Parts = all.Parts,
                Since = all.Since,
                RecallBefore = all.RecallBefore,
            };
        }
        finally
        {
            starts.ForEach(start => start.Dispose());
        }

        PerVersionScores PartsOf(IReadOnlyList<IFittedModel> models, int? since) =>
            PerVersionScores.Of(table, model, since, _baselines, (part, into) =>
                Add(model, models, rows[part.Start..(part.Start + part.Rows)], into)
            );
    }

    private string? DescribeDecline(IReadOnlyList<IFittedModel> starts, int[] test)
    {
        if (test.Length < Blocks)
            return null;

        var losses = test.Chunk(test.Length / Blocks)
            .Select(rows =>
                (Before: members.LossOf(starts, rows), After: members.LossOf(judged, rows))
            )
            .ToList();
        var before = losses.Average(block => block.Before);
        var gain = before - losses.Average(block => block.After);
        var squares = losses.Sum(block => Math.Pow(block.Before - block.After - gain, 2));
        var comparison = new LossComparison(
            gain,
            Math.Sqrt(squares / (losses.Count - 1) / losses.Count)
        );
        return comparison.IsWorse(LossComparison.Significant, Tolerance * before)
            ? $"Warning: the model is worse than its starting point, {plan.Continuation!.Start.Version}, on the {test.Length:N0} test rows (loss {before - gain:G4} versus {before:G4}). Check the new rows and the configuration's settings."
            : null;
    }

    private void Add(
        ModelPlan model,
        IReadOnlyList<IFittedModel> models,
        int[] rows,
        IReadOnlyList<ModelMetrics> into
    ) =>
        PredictionScorer.Add(
            model.Heads,
            members.Predict(models, rows),
            members.Take(rows),
            0,
            into
        );
}
