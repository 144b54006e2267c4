using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Increments;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Increments.Rows;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>
/// Updates boosted trees. The stable trees are shrunk, and joined by trees that learn the new rows and a sample of the old ones. A few small
/// trees then learn what the stable ones get wrong on recent rows. The next update replaces this correction.
/// </summary>
internal sealed class TreeUpdate : IRefittedMember
{
    /// <summary>The periods of old rows that the correction learns from. </summary>
    public const double RecentHorizons = 0.5;

    /// <summary>The factor of the stable trees in an update that adds the most rounds.</summary>
    private const double Shrinkage = 0.7;

    /// <summary>The stable model grows to this many rounds, unless it was larger from the start.</summary>
    private const int MaxStableRounds = 180;

    /// <summary>The rounds that are added while the dataset grows by the factor e. A sample cannot replace what many more rows have taught.</summary>
    private const int RoundsPerGrowth = 240;

    private readonly TrainingPlan _plan;
    private readonly Continuation _continuation;
    private readonly SplitTable _table;
    private readonly RefitRows _rows;
    private readonly CarriedArrays _carried;
    private readonly TreeStages _stages;
    private readonly UpdatedMeans _means;
    private readonly Dictionary<string, HeadTrees> _stable;
    private readonly Dictionary<string, HeadTrees> _recent;
    private readonly int _rounds;
    private (SplitTable Table, HeadTrees[] Trees, double[][] Scores)? _shrunk;

    public TreeUpdate(
        TrainingPlan plan,
        SplitTable table,
        RefitRows rows,
        CarriedArrays carried,
        NetworkTrainer trainer,
        UpdatedMeans means
    )
    {
        _plan = plan;
        _continuation = plan.Continuation!;
        _table = table;
        _rows = rows;
        _carried = carried;
        _stages = new TreeStages(plan, trainer);
        _means = means;
        _stable = WarmStartTrees.Read(plan.Model, _continuation, carried.GetStable);
        _recent = WarmStartTrees.Read(
            plan.Model,
            _continuation,
            name => carried.Find(CarriedArrays.Recent, name)
        );
        _rounds = CountStableRounds();
    }

    private IReadOnlyList<HeadPlan> Heads => _plan.Model.Heads;

    private TreesConfig StableSettings => _plan.Update!.StableTrees!;

    public IFittedModel? OpenStart() =>
        _stable.Count < Heads.Count
            ? null
            : new WarmStartTrees(
                _plan.Model,
                WarmStartTrees.Read(_plan.Model, _continuation, _carried.GetServed)
            );

    public MemberFit Fit(bool isServed)
    {
        var (model, table, means) = _means.Fit(_table, _rows, isServed);
        var learned = _rows.Learned(isServed, RowRoles.Sample);
        var sample = table.Take(learned).Weight(_rows.BalancingWeights(learned));
        TreeTarget[] targets =
        [
            .. Heads.Select((head, i) => new TreeTarget(head, sample.Targets[i], sample.Rows)),
        ];

        if (_shrunk?.Table != table)
        {
            HeadTrees[] shrunk = [.. Heads.Select((head, i) => Shrink(head, sample, targets[i]))];
            _shrunk = (table, shrunk, Array.ConvertAll(shrunk, trees => trees.Predict(table)));
        }
        var added = GrowStable(sample.Offset(ScoresOf(learned)), isServed);
        var stable = added is null
            ? _shrunk.Value.Trees
            : [.. _shrunk.Value.Trees.Zip(added, (old, more) => old.Add(more))];
        var recent = GrowRecent(table, added, isServed);

        var blends = Vote(_rows.Learned(isServed), targets);
        var served = stable.Select((trees, i) => Serve(trees, recent?[i], blends[i], targets[i]));
        return new(ToModel(model, served))
        {
            Stable = ToModel(
                model,
                stable.Select((trees, i) => Serve(trees, null, blends[i], targets[i]))
            ),
            Carried = Heads
                .SelectMany(
                    (head, i) =>
                        stable[i]
                            .ToArrays(CarriedArrays.Stable + ParameterNames.Head(head.Name))
                            .Concat(
                                recent?[i].ToArrays(
                                    CarriedArrays.Recent + ParameterNames.Head(head.Name)
                                )
                                    ?? []
                            )
                            .Append(blends[i].ToArray(head))
                )
                .Concat(means),
        };
    }

    private int CountStableRounds()
    {
        var isNewTask =
            _stable.Count < Heads.Count
            || _stable.Values.Any(NewClasses.AreIn)
            || _continuation.Weights.Inputs.Count < _plan.Model.Inputs.Count;
        if (_plan.Update!.HasFixedRounds || isNewTask)
            return StableSettings.NumIterations;

        // Rounding both sizes lets many small updates add a round together.
        var old = Math.Max(1, _rows.OldRows.Values.Sum());
        var all = old + _rows.With(RowRoles.New).Length;
        var rounds =
            Math.Round(RoundsPerGrowth * Math.Log(all))
            - Math.Round(RoundsPerGrowth * Math.Log(old));
        return (int)Math.Min(rounds, StableSettings.NumIterations);
    }

    private HeadTrees Shrink(HeadPlan head, SplitTable sample, TreeTarget target)
    {
        if (_stable.GetValueOrDefault(head.Name) is not { } trees)
            return new(target.Begin, "");

        // The new trees must be able to restore what is taken, which they cannot without old rows.
        var strength =
            _rounds
            * StableSettings.LearningRate
            / (UpdateDefaults.Rounds * UpdateDefaults.StableRate);
        var factor =
            _rows.With(RowRoles.Sample).Length == 0
                ? 1
                : Math.Pow(Shrinkage, Math.Min(1, strength));
        var kept = Math.Max(Math.Max(MaxStableRounds, trees.Rounds), 2 * _rounds) - _rounds;
        return NewClasses.Initialize(
            _rounds == 0 ? trees : trees.Shrink(factor, kept),
            sample,
            target
        );
    }

    private IEnumerable<double[]> ScoresOf(int[] rows) =>
        _shrunk!.Value.Scores.Select(
            (scores, i) => RowTables.Take(scores, _shrunk.Value.Trees[i].Begin.Length, rows)
        );

    private HeadTrees[]? GrowStable(SplitTable sample, bool isServed)
    {
        if (_rounds == 0)
            return null;

        var heldOut =
            isServed || StableSettings.EarlyStoppingRounds is null
                ? []
                : _rows.With(RowRoles.Validation);
        var validation =
            heldOut.Length == 0
                ? null
                : _shrunk!.Value.Table.Take(heldOut).Offset(ScoresOf(heldOut));
        return _stages.GrowStable(_rounds, sample, validation);
    }

    private HeadTrees[]? GrowRecent(SplitTable table, HeadTrees[]? added, bool isServed)
    {
        if (_rows.LacksClass || _plan.Update!.RecentTrees!.NumIterations == 0)
            return null;

        var learned = _rows.Learned(isServed, RowRoles.Recent);
        var rows = table.Take(learned);
        var scores = ScoresOf(learned)
            .Select(
                (old, i) => added is null ? old : RowTables.Add(old, 1, added[i].Predict(rows))
            );
        return _stages.GrowRecent(
            rows.Offset(scores),
            Array.ConvertAll(_rows.AgesOf(learned), age => age / _rows.Horizon)
        );
    }

    /// <summary>Lets the new rows vote on the factors, by the start version's predictions for them.</summary>
    private Blend[] Vote(int[] learned, TreeTarget[] targets)
    {
        var batch = _table.Take(RowTables.Thin(learned));
        var periods = _rows.PeriodsOf(learned);
        return [.. Heads.Select(BlendOf)];

        Blend BlendOf(HeadPlan head, int index)
        {
            var earlier = Blend.Read(_carried, _continuation.Start, head);
            var blend = earlier with { LearnedRows = earlier.LearnedRows + learned.Length };
            if (
                _rows.LacksClass
                || _stable.GetValueOrDefault(head.Name) is not { } trees
                || NewClasses.AreIn(trees)
                || _recent.GetValueOrDefault(head.Name) is not { } recent
            )
                return blend;

            var stable = trees.Predict(batch);
            var correction = recent.Predict(batch);
            var center = targets[index].Begin;
            var factor = earlier.CorrectionFactor(_rows.Horizon);
            blend = blend.VoteOnCorrection(
                tried => LossOf(tried, earlier.ConfidenceFactor),
                periods
            );
            return head.Type is FeatureType.Number
                ? blend
                : blend.VoteOnConfidence(tried => LossOf(factor, tried), periods);

            double LossOf(double ofCorrection, double confidence)
            {
                var scores = RowTables.Add(stable, ofCorrection, correction);
                for (var i = 0; i < scores.Length; i++)
                    scores[i] = double.Lerp(center[i % center.Length], scores[i], confidence);
                return batch.Loss(_plan.Model, index, scores);
            }
        }
    }

    /// <summary>Adds the correction, and moves a classifier's logits toward the best constant.</summary>
    private HeadTrees Serve(HeadTrees stable, HeadTrees? recent, Blend blend, TreeTarget target)
    {
        var sum = recent is null
            ? stable
            : stable.Add(recent.Scale(blend.CorrectionFactor(_rows.Horizon)));
        var confidence = blend.ConfidenceFactor;
        return sum.Scale(
            confidence,
            Array.ConvertAll(target.Begin, center => (1 - confidence) * center)
        );
    }

    private WarmStartTrees ToModel(ModelPlan model, IEnumerable<HeadTrees> trees) =>
        new(model, Heads.Zip(trees).ToDictionary(pair => pair.First.Name, pair => pair.Second));
}
