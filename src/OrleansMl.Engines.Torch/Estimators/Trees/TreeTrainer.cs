using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>Trains gradient-boosted trees with LightGBM, one output after another.</summary>
/// <remarks>
/// The features are target-encoded where needed and binned into histograms. Boosting starts from the best constant score, or from the scores of
/// earlier trees, and each round adds a tree per class that is fitted to the gradients of the loss. This class drives LightGBM one round at a
/// time, so that it can score the validation rows for early stopping, report curves, and stop for a checkpoint between any two rounds.
/// </remarks>
/// <param name="state">The progress of an earlier attempt.</param>
/// <param name="start">The base version's trees by output; null to train from scratch.</param>
internal sealed class TreeTrainer(
    TrainingPlan plan,
    int threads,
    TreesState state,
    IReadOnlyDictionary<string, HeadTrees>? start = null
)
{
    /// <summary>What LightGBM holds per bin of a column, at most: a boundary or a category.</summary>
    private const int BytesPerBin = 48;

    /// <summary>For a smaller table, the garbage is not worth a collection.</summary>
    private const long MinCollectedBytes = 48L << 20;

    private const double NegligibleGain = 3e-4;

    private readonly HeadPrediction?[] _trainingPredictions = new HeadPrediction?[
        plan.Model.Heads.Count
    ];
    private readonly int?[] _iterations = new int?[plan.Model.Heads.Count];
    private readonly List<double>[] _curves = [.. plan.Model.Heads.Select(_ => new List<double>())];
    private SplitTable? _monitored;

    /// <summary>The iterations completed in this run, over all outputs.</summary>
    public int Done { get; private set; }

    /// <summary>Rows that are scored for the validation curve if there is no early stopping. They have no effect on the model.</summary>
    public SplitTable? Monitored { get; init; }

    /// <summary>
    /// For a model that only scores a fold: where the fold's bins are kept. Such a model cannot be exported, because its trees are not
    /// converted to text. Null for any other model.
    /// </summary>
    public TableCache? Fold { get; init; }

    /// <param name="validationRows">The rows for early stopping; null to run the configured iterations.</param>
    /// <param name="next">Told after each iteration, with the losses where it was asked for; false: it is enough for now.</param>
    /// <returns>The model, or null if <paramref name="next"/> stopped training; the state then holds the progress.</returns>
    public FittedTrees? Fit(
        SplitTable rows,
        SplitTable? validationRows,
        Func<Func<TreesState>, Func<RoundLosses>, bool> next
    )
    {
        LightGbm.Require();
        if (plan.Model.Heads[0].Loss is LossKind.LambdaRank)
            rows = QueryRows.Gather(rows);

        var model = plan.Model;
        if (start is null)
            (model, rows) = TargetEncoding.Fit(model, rows);
        validationRows = validationRows is null
            ? null
            : TargetEncoding.Apply(model, validationRows);
        _monitored = validationRows
            ?? (Monitored is null ? null : TargetEncoding.Apply(model, Monitored));

        // LightGBM's bins cannot use the memory that loading and encoding the rows have left behind.
        if (Fold is null && rows.Spill is null && rows.Bytes >= MinCollectedBytes)
            FreedMemory.Collect(rows.Bytes);

        var parameters = TreeParameters.Of(
            plan.Model,
            plan.Trainer,
            threads,
            ModelFitter.IsSmall(rows)
        );
        var means = CompleteColumns.MeansOf(plan.Model, rows);
        var boosters = new List<Booster>();
        Done = state
            .Heads.Select((head, i) => IterationsOf(head) - GetInheritedIterations(i))
            .Sum();
        for (var i = 0; i < plan.Model.Heads.Count; i++)
        {
            var isDone = i < state.Heads.Count - (state.IsUnderWay ? 1 : 0);
            var booster = isDone
                ? Booster.Read(state.Heads[i].Text)
                : Fit(i, rows, validationRows, parameters, means, next);
            if (booster is null)
            {
                boosters.ForEach(trained => trained.Dispose());
                return null;
            }
            boosters.Add(booster);
        }

        int[] iterations =
        [
            .. state.Heads.Select((head, i) => _iterations[i] ?? IterationsOf(head)),
        ];
        return new FittedTrees(model, state.Heads, boosters, iterations)
        {
            // Out-of-fold means give other predictions than the served ones.
            TrainingRows = TargetEncoding.EncodedInputs(model).Count == 0 ? rows : null,
            TrainingPredictions = _trainingPredictions,
            ValidationCurves = _curves,
        };
    }

    private Booster? Fit(
        int index,
        SplitTable rows,
        SplitTable? validationRows,
        string parameters,
        Dictionary<int, double> means,
        Func<Func<TreesState>, Func<RoundLosses>, bool> next
    )
    {
        var head = plan.Model.Heads[index];
        var binned = Bin(
            start is null ? rows : TargetEncoding.Hide(plan.Model, rows),
            index,
            parameters,
            reference: null
        );
        using var ownBins = UnlessOwnedByFold(binned);
        var target = new TreeTarget(head, rows.Targets[index], rows.Rows);
        binned.SetTargets(target);
        if (head.Loss is LossKind.LambdaRank)
            binned.SetQueries(QueryRows.SizesOf(rows));
        var before = state.Heads.LastOrDefault();
        var isNew = !state.IsUnderWay;
        var started = start?.GetValueOrDefault(head.Name);
        if (isNew || before is null)
        {
            before = started is null
                ? new HeadTrees(target.Begin, "")
                : NewClasses.Initialize(started, rows, target);
            state.Heads.Add(before);
        }
        if (started is not null || rows.Targets[index].Offsets is not null)
            parameters += TreeParameters.OfWarmStart(head);
        state.IsUnderWay = true;
        var first = IterationsOf(before);
        binned.SetInitialScores(target.AddOffsets(before.PredictByClass(rows)));
        using var earlier = first > 0 ? Booster.Read(before.Text) : null;
        var soft = rows.Targets[index].Probabilities is not null
            ? new SoftLabelObjective(head, rows.Targets[index], rows.Rows)
            : null;
        var booster = new Booster(
            binned,
            parameters + (soft?.Parameters ?? TreeParameters.Of(head))
        );
        booster.PredictionThreads = threads;

        // LightGBM scores binned rows several times faster than raw ones, but has no metric for soft labels, and its NDCG ignores ties.
        var validation =
            soft is null && head.Task is null && validationRows is { Rows: > 0, Spill: null }
                ? Bin(validationRows, index, parameters, binned)
                : null;
        using var ownValidation = UnlessOwnedByFold(validation);
        Func<int, double>? validationLoss = null;
        if (validation is not null)
        {
            var heldOut = new TreeTarget(head, validationRows!.Targets[index], validationRows.Rows);
            validation.SetTargets(heldOut);
            validation.SetInitialScores(heldOut.AddOffsets(before.PredictByClass(validationRows)));
            booster.Validate(validation);
            validationLoss = _ => heldOut.LossOf(booster.ValidationLoss);
        }
        else if (validationRows is not null || Monitored is { Rows: > 0 })
        {
            var scorer = new TreeValidationScorer(head, before, _monitored!, index);
            validationLoss = iterations => scorer.AdvanceTo(booster, iterations);
        }
        var judged = validationRows is null ? null : validationLoss;

        // New trees must improve on the existing ones.
        var initial = Judge(0);
        if (isNew && first > 0)
        {
            state.Best = initial;
            state.BestIterations = first;
        }
        var stop = validationRows is null ? null : plan.Model.Trees!.EarlyStoppingRounds;
        var count = first;
        var max = plan.RoundsByOutput?[index] ?? plan.Model.Trees!.NumIterations;
        if (max + first == 0)
            booster.AddConstant();
        while (
            count < max + GetInheritedIterations(index) && !(count - state.BestIterations >= stop)
        )
        {
            if (TreeParameters.Drawn(plan.Model.Trees!, plan.Trainer.Seed, count) is { } drawn)
                booster.Change(drawn);
            if (!(soft?.Boost(booster) ?? booster.TrainOneIteration()))
                break;
            count++;
            Done++;
            if (
                Judge(count - first) is { } loss
                && (state.Best is not { } best || loss < best - MinGain(initial))
            )
            {
                state.Best = loss;
                state.BestIterations = count;
            }
            if (
                next(
                    () => Keep(booster, earlier, before, count - first),
                    () =>
                        new RoundLosses(
                            soft?.Loss ?? target.LossOf(booster.Loss),
                            validationLoss?.Invoke(count - first)
                        )
                )
            )
                continue;
            booster.Dispose();
            return null;
        }
        booster.PredictionThreads = 1;

        // Of streamed rows, only a sample is scored.
        if (stop is null && rows.Spill is null && soft is null && Fold is null)
            _trainingPredictions[index] = FittedTrees.GetTrainingPredictions(head, booster);
        if (earlier is not null)
            booster.Follow(earlier);

        var kept = stop is null ? count : state.BestIterations;
        if (Fold is null)
            state.Heads[^1] = new HeadTrees(before.Begin, booster.Write(kept));
        else
            _iterations[index] = Math.Max(1, kept);
        state.IsUnderWay = false;
        state.Best = null;
        state.BestIterations = 0;
        if (means.Count == 0)
            return booster;

        // The trees that a warm start inherits keep their own rule for missing values.
        var trees = new HeadTrees(before.Begin, booster.Write(kept));
        booster.Dispose();
        state.Heads[^1] = trees.WithFills(means, GetInheritedIterations(index));
        return Booster.Read(state.Heads[^1].Text);

        double? Judge(int iterations)
        {
            if (judged is null)
                return null;

            _curves[index].Add(judged(iterations));
            return _curves[index][^1];
        }
    }

    /// <summary>On rows without noise the loss falls for ever, so a comparison of shapes ignores gains that are negligible against a constant's loss.</summary>
    private double MinGain(double? initial) =>
        plan.TreeShapes.Count > 0 ? NegligibleGain * initial!.Value : 0;

    /// <summary>Bins rows for one output. Outputs share no bins, because a booster keeps reading the targets that it began with.</summary>
    private TreeRows Bin(SplitTable rows, int index, string parameters, TreeRows? reference)
    {
        var classes = plan.Model.Heads[index].Classes.Count;
        var scores = classes > 2 ? classes : 1;
        var maxBin = plan.Model.Trees!.MaxBin;
        var columns = ((FeatureColumn.Dense)rows.Features[0]).Values.Width;

        // Of the hyperparameters, only max_bin changes the bins.
        return (Fold ?? TableCache.None).GetOrAdd(
            $"{(reference is null ? "training" : "validation")} bins {index} {maxBin}",
            () => new TreeRows(rows, parameters, scores, reference),
            _ =>
                rows.Bytes
                + ((long)sizeof(double) * scores * rows.Rows)
                + ((long)BytesPerBin * maxBin * columns)
        );
    }

    private TreeRows? UnlessOwnedByFold(TreeRows? rows) =>
        rows is null || Fold?.Owns(rows) is true ? null : rows;

    private static int IterationsOf(HeadTrees trees) =>
        trees.Count / Math.Max(1, trees.Begin.Length);

    /// <summary>Returns the iterations that an output inherited from the base version.</summary>
    private int GetInheritedIterations(int index) =>
        start?.GetValueOrDefault(plan.Model.Heads[index].Name) is { } begun
            ? IterationsOf(begun)
            : 0;

    /// <summary>Returns the state including the newly trained trees.</summary>
    private TreesState Keep(Booster booster, Booster? earlier, HeadTrees before, int count)
    {
        var text = booster.Write(count);
        if (earlier is not null)
        {
            using var whole = Booster.Read(text);
            whole.Follow(earlier);
            text = whole.Write(-1);
        }
        return new TreesState
        {
            Heads = [.. state.Heads[..^1], new HeadTrees(before.Begin, text)],
            IsUnderWay = true,
            Best = state.Best,
            BestIterations = state.BestIterations,
        };
    }
}
