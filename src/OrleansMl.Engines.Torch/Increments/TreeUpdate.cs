using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Increments.Rows;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>Updates boosted trees on new rows, at a bounded model size.</summary>
/// <remarks>
/// Appending trees for each batch would overfit it and grow without limit. Instead, the earlier stable trees are scaled down and cut to a limit
/// of rounds, which forgets a part of what they knew. New rounds are then boosted from their scores, on the new rows and a replayed sample of
/// old ones, and so restore it from current data (<see cref="TreeGrowth"/> decides how many). Two small corrections are boosted from the stable
/// scores: one weights rows by an exponential decay of their age, and follows a lasting drift; the other weights all rows alike, and undoes a
/// passing one. <see cref="Blend"/> chooses which is served, and how much of it. The next update replaces both.
/// </remarks>
internal sealed class TreeUpdate(
    TrainingPlan plan,
    SplitTable table,
    RefitRows rows,
    CarriedArrays carried,
    ModelFitter trainer,
    UpdatedMeans means
) : IRefittedMember
{
    /// <summary>The periods of old rows that the recent correction learns from. Older rows would weigh under 1%.</summary>
    public const double RecentPeriods = 0.5;

    /// <summary>The half-life of a row in the recent correction, in periods.</summary>
    private const double HalfLife = 0.18;

    /// <summary>Its minimum as a fraction of the open rows, because the newest of those have mostly implied labels, which carry little news.</summary>
    private const double OpenHalfLife = 0.25;

    /// <summary>The factor of the stable trees in an update of full strength.</summary>
    private const double Shrinkage = 0.7;

    /// <summary>The stable model grows to this many rounds, unless it was larger from the start.</summary>
    private const int MaxStableRounds = 180;

    /// <summary>A large table's trees are full, so its many small updates need a lower limit to stay within 2.5 times the first size.</summary>
    private const int MaxKeptRounds = 160;

    /// <summary>Votes of this weight leave the prior factor a tenth of the say, which is not worth two more fits.</summary>
    private const double DecisiveVotes = 4.5;

    /// <summary>The recent rows on which a classifier's mean probabilities are kept.</summary>
    private const int LevelRows = 256;

    private readonly TreeStages _stages = new(plan, trainer);
    private readonly TreeParts?[] _earlier = ReadParts(plan, carried);
    private TreeGrowth? _growth;
    private (SplitTable Table, HeadTrees[] Trees, double[][] Scores) _shrunk;

    private IReadOnlyList<HeadPlan> Heads => plan.Model.Heads;

    /// <summary>Open rows are news to the stable trees with or without a drift, so their correction starts from a high factor.</summary>
    private bool HasLongRun => _growth!.IsStrong && rows.OpenPeriods == 0;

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
        var blends = Vote(rows.Voters(isServed), targets);
        _growth ??= TreeGrowth.Of(plan, table, rows, IsNewTask, blends[0].Correction);

        var recent = RowTables.Thin(
            rows.Learned(isServed, RowRoles.New | RowRoles.Recent | RowRoles.Open),
            LevelRows
        );

        // Scoring the earlier trees is the largest cost, so both fits share it unless their target means differ.
        if (_shrunk.Table != encoded)
        {
            HeadTrees[] shrunk =
            [
                .. targets.Select(
                    (target, i) => Shrink(_earlier[i]?.Stable, sample, target, LevelRowsOf(i))
                ),
            ];
            _shrunk = (encoded, shrunk, Array.ConvertAll(shrunk, trees => trees.Predict(encoded)));
        }
        var parts = Grow(sample, learned, isServed, blends);
        return new(ToModel(FactorOf))
        {
            LongRun = ToModel(_ => -1),
            Carried = Heads
                .SelectMany((head, i) => parts[i].ToArrays(head).Append(blends[i].ToArray(head)))
                .Concat(sums),
        };

        double FactorOf(int head)
        {
            var ballot = TreeParts.BallotOf(Heads[head], HasLongRun);
            return blends[head]
                .CorrectionFactor(
                    ballot with
                    {
                        Prior = Math.Min(ballot.Prior, parts[head].Support),
                    },
                    rows.PeriodRows
                );
        }

        SplitTable? LevelRowsOf(int head) =>
            Heads[head].Type is FeatureType.Binary or FeatureType.Category
            && recent.Length > 0
            && !IsNewTask
                ? encoded.Take(recent)
                : null;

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
                                    targets[head.Index].Begin,
                                    LevelRowsOf(head.Index)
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

    private HeadTrees Shrink(
        HeadTrees? trees,
        SplitTable sample,
        TreeTarget target,
        SplitTable? levelRows
    )
    {
        if (trees is null)
            return new(target.Begin, "");

        // The new trees must be able to restore what is taken, which they cannot without old rows.
        var factor =
            rows.With(RowRoles.Sample).Length == 0 ? 1 : Math.Pow(Shrinkage, _growth!.Strength);
        var rounds = _growth!.Rounds;
        var limit = Math.Min(MaxStableRounds, MaxKeptRounds + rounds);
        var kept = Math.Max(Math.Max(limit, trees.Rounds), 2 * rounds) - rounds;
        var shrunk = rounds == 0 ? trees : trees.Shrink(factor, kept);
        if (rounds > 0 && levelRows is not null)
            shrunk = ClassLevels.Restore(
                shrunk,
                shrunk.Predict(levelRows),
                ClassLevels.Of(trees.Predict(levelRows), trees.Begin.Length)
            );
        return NewClasses.Initialize(shrunk, sample, target);
    }

    private TreeParts[] Grow(SplitTable sample, int[] learned, bool isServed, Blend[] blends)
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
        double[]? support = null;
        if (!rows.LacksClass && update.RecentTrees!.NumIterations > 0)
        {
            var newest = rows.Learned(isServed, RowRoles.Recent | RowRoles.Open);
            var halfLife = Math.Max(HalfLife, OpenHalfLife * rows.OpenPeriods);
            var weights = Array.ConvertAll(rows.PeriodsBeforeAim(newest, isServed), age =>
                Math.Pow(0.5, Math.Abs(age) / halfLife)
            );
            recent = _stages.GrowCorrection(
                update.RecentTrees,
                WithStableScores(newest).Weight(weights)
            );
            if (blends.Any(blend => blend.Correction.Weight < DecisiveVotes))
                support = CrossFitting.FindFactors(
                    plan.Model,
                    part =>
                        WithStableScores(Array.ConvertAll(part, row => newest[row]))
                            .Weight(Array.ConvertAll(part, row => weights[row])),
                    rows.AgesOf(newest),
                    halfLife * rows.PeriodRows,
                    fold => _stages.GrowCorrection(update.RecentTrees, fold)
                );
            if (HasLongRun)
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
                    {
                        Support = support?[i] ?? 1,
                    }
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
    private Blend[] Vote(int[] voters, TreeTarget[] targets)
    {
        var batch = table.Take(RowTables.Thin(voters));
        var periods = rows.PeriodsOf(voters);
        return [.. Heads.Select(BlendOf)];

        Blend BlendOf(HeadPlan head, int index)
        {
            var earlier = Blend.Read(carried, plan.Continuation!.Start, head);
            var blend = earlier with { LearnedRows = earlier.LearnedRows + rows.Count(voters) };
            if (
                rows.LacksClass
                || voters.Length == 0
                || _earlier[index] is not { } parts
                || NewClasses.AreIn(parts.Stable)
            )
                return blend;

            var ballot = TreeParts.BallotOf(head, parts.LongRun is not null);
            var score = parts.Score(batch, targets[index].Begin);

            // A training from scratch has no correction yet, but these rows already show whether it is too confident.
            if (parts.Recent is not null)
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
