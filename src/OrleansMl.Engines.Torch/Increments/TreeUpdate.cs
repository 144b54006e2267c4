using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Increments.Rows;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>
/// Updates boosted trees. The stable trees are shrunk, and joined by trees that learn the new rows and a sample of the old ones. A few small
/// trees then correct them toward the recent rows, or toward all rows alike. The next update replaces these corrections.
/// </summary>
internal sealed class TreeUpdate(
    TrainingPlan plan,
    SplitTable table,
    RefitRows rows,
    CarriedArrays carried,
    NetworkTrainer trainer,
    UpdatedMeans means
) : IRefittedMember
{
    /// <summary>The periods of old rows that the recent correction learns from. Older rows would weigh under 1%.</summary>
    public const double RecentPeriods = 0.5;

    /// <summary>The half-life of a row in the recent correction, in periods.</summary>
    private const double HalfLife = 0.18;

    /// <summary>The factor of the stable trees in an update of full strength.</summary>
    private const double Shrinkage = 0.7;

    /// <summary>The stable model grows to this many rounds, unless it was larger from the start.</summary>
    private const int MaxStableRounds = 180;

    /// <summary>A large table's trees are full, so its many small updates need a lower limit to stay within 2.5 times the first size.</summary>
    private const int MaxKeptRounds = 160;

    private readonly TreeStages _stages = new(plan, trainer);
    private readonly TreeParts?[] _earlier = ReadParts(plan, carried);
    private TreeGrowth? _growth;
    private (SplitTable Table, HeadTrees[] Trees, double[][] Scores) _shrunk;

    private IReadOnlyList<HeadPlan> Heads => plan.Model.Heads;

    private bool IsNewTask =>
        _earlier.Any(parts => parts is null || NewClasses.AreIn(parts.Stable))
        || plan.Continuation!.Weights.Inputs.Count < plan.Model.Inputs.Count;

    public IFittedModel? OpenStart() =>
        _earlier.Contains(null)
            ? null
            : new WarmStartTrees(
                plan.Model,
                WarmStartTrees.Read(plan.Model, plan.Continuation!, carried.GetServed)
            );

    public MemberFit Fit(bool isServed)
    {
        var (model, encoded, sums) = means.Fit(table, rows, isServed);
        var learned = rows.Learned(isServed, RowRoles.Sample);
        var sample = encoded.Take(learned).Weight(rows.BalancingWeights(learned));
        TreeTarget[] targets =
        [
            .. Heads.Select((head, i) => new TreeTarget(head, sample.Targets[i], sample.Rows)),
        ];
        var blends = Vote(rows.Learned(isServed), targets);
        _growth ??= TreeGrowth.Of(plan, table, rows, IsNewTask, blends[0].Correction);

        // Scoring the earlier trees is the largest cost, so both fits share it unless their target means differ.
        if (_shrunk.Table != encoded)
        {
            HeadTrees[] shrunk =
            [
                .. targets.Select((target, i) => Shrink(_earlier[i]?.Stable, sample, target)),
            ];
            _shrunk = (encoded, shrunk, Array.ConvertAll(shrunk, trees => trees.Predict(encoded)));
        }
        var parts = Grow(sample, learned, isServed);
        return new(
            ToModel(i =>
                blends[i]
                    .CorrectionFactor(
                        TreeParts.BallotOf(Heads[i], _growth.IsStrong),
                        rows.PeriodRows
                    )
            )
        )
        {
            LongRun = ToModel(_ => -1),
            Carried = Heads
                .SelectMany((head, i) => parts[i].ToArrays(head).Append(blends[i].ToArray(head)))
                .Concat(sums),
        };

        WarmStartTrees ToModel(Func<int, double> factorOf) =>
            new(
                model,
                Heads
                    .Index()
                    .ToDictionary(
                        head => head.Item.Name,
                        head =>
                            parts[head.Index]
                                .Serve(
                                    factorOf(head.Index),
                                    blends[head.Index].ConfidenceFactor,
                                    targets[head.Index].Begin
                                )
                    )
            );
    }

    private static TreeParts?[] ReadParts(TrainingPlan plan, CarriedArrays carried)
    {
        var stable = WarmStartTrees.Read(plan.Model, plan.Continuation!, carried.GetStable);
        var recent = WarmStartTrees.Read(plan.Model, plan.Continuation!, name =>
            carried.Find(CarriedArrays.Recent, name)
        );
        var longRun = WarmStartTrees.Read(plan.Model, plan.Continuation!, name =>
            carried.Find(CarriedArrays.LongRun, name)
        );
        return
        [
            .. plan.Model.Heads.Select(head =>
                stable.TryGetValue(head.Name, out var trees)
                    ? new TreeParts(
                        trees,
                        recent.GetValueOrDefault(head.Name),
                        longRun.GetValueOrDefault(head.Name)
                    )
                    : null
            ),
        ];
    }

    private HeadTrees Shrink(HeadTrees? trees, SplitTable sample, TreeTarget target)
    {
        if (trees is null)
            return new(target.Begin, "");

        // The new trees must be able to restore what is taken, which they cannot without old rows.
        var factor =
            rows.With(RowRoles.Sample).Length == 0 ? 1 : Math.Pow(Shrinkage, _growth!.Strength);
        var rounds = _growth!.Rounds;
        var limit = Math.Min(MaxStableRounds, MaxKeptRounds + rounds);
        var kept = Math.Max(Math.Max(limit, trees.Rounds), 2 * rounds) - rounds;
        return NewClasses.Initialize(
            rounds == 0 ? trees : trees.Shrink(factor, kept),
            sample,
            target
        );
    }

    private TreeParts[] Grow(SplitTable sample, int[] learned, bool isServed)
    {
        var update = plan.Update!;
        HeadTrees[]? added = null;
        if (_growth!.Rounds > 0)
        {
            var heldOut = isServed || !plan.StopsEarly() ? [] : rows.With(RowRoles.Validation);
            var validation = heldOut.Length == 0 ? null : WithStableScores(heldOut);
            var ages = _growth.UsesAges ? rows.PeriodsAgo(learned) : null;
            added = _stages.GrowStable(
                _growth.Rounds,
                sample.Offset(ScoresOf(learned)),
                ages,
                validation
            );
        }

        HeadTrees[]? recent = null;
        HeadTrees[]? longRun = null;
        if (!rows.LacksClass && update.RecentTrees!.NumIterations > 0)
        {
            var newest = rows.Learned(isServed, RowRoles.Recent);
            var weights = Array.ConvertAll(rows.PeriodsAgo(newest), age =>
                Math.Pow(0.5, age / HalfLife)
            );
            recent = _stages.GrowCorrection(
                update.RecentTrees,
                WithStableScores(newest).Weight(weights)
            );
            if (_growth.IsStrong)
                longRun = _stages.GrowCorrection(
                    update.LongRunTrees!,
                    WithStableScores(learned).Weight(rows.RepresentativeWeights(learned))
                );
        }
        return
        [
            .. _shrunk.Trees.Select(
                (trees, i) =>
                    new TreeParts(
                        added is null ? trees : trees.Add(added[i]),
                        recent?[i],
                        longRun?[i]
                    )
            ),
        ];

        SplitTable WithStableScores(int[] chosen)
        {
            var taken = _shrunk.Table.Take(chosen);
            return taken.Offset(
                ScoresOf(chosen)
                    .Select(
                        (old, i) =>
                            added is null ? old : RowTables.Add(old, 1, added[i].Predict(taken))
                    )
            );
        }
    }

    private IEnumerable<double[]> ScoresOf(int[] chosen) =>
        _shrunk.Scores.Select(
            (scores, i) => RowTables.Take(scores, _shrunk.Trees[i].Begin.Length, chosen)
        );

    /// <summary>Lets the new rows vote on the factors, by the start version's predictions for them.</summary>
    private Blend[] Vote(int[] learned, TreeTarget[] targets)
    {
        var batch = table.Take(RowTables.Thin(learned));
        var periods = rows.PeriodsOf(learned);
        return [.. Heads.Select(BlendOf)];

        Blend BlendOf(HeadPlan head, int index)
        {
            var earlier = Blend.Read(carried, plan.Continuation!.Start, head);
            var blend = earlier with { LearnedRows = earlier.LearnedRows + learned.Length };
            if (
                rows.LacksClass
                || _earlier[index] is not { Recent: not null } parts
                || NewClasses.AreIn(parts.Stable)
            )
                return blend;

            var ballot = TreeParts.BallotOf(head, parts.LongRun is not null);
            var score = parts.Score(batch, targets[index].Begin);
            blend = blend.VoteOnCorrection(
                ballot,
                tried => batch.Loss(plan.Model, index, score(tried, earlier.ConfidenceFactor)),
                periods
            );
            var factor = earlier.CorrectionFactor(ballot, rows.PeriodRows);
            return head.Type is FeatureType.Number
                ? blend
                : blend.VoteOnConfidence(
                    tried => batch.Loss(plan.Model, index, score(factor, tried)),
                    periods
                );
        }
    }
}
