using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>The trees that an update carries for one output. A positive factor serves the first correction, and a negative one the second.</summary>
/// <param name="Stable">The trees that the next update continues from.</param>
/// <param name="Recent">The correction toward the recent rows, or null.</param>
/// <param name="LongRun">The correction toward all rows alike, or null.</param>
internal sealed record TreeParts(HeadTrees Stable, HeadTrees? Recent, HeadTrees? LongRun)
{
    private static readonly Ballot BothWays = new(
        [-1, -0.75, -0.5, -0.25, 0, 0.25, 0.5, 0.75, 1],
        Prior: 0.3,
        PriorWeight: 0.5,
        Memory: 0.85
    );

    /// <summary>Without a long-run correction, the stable trees have hardly changed, so more is left to the recent one.</summary>
    private static readonly Ballot RecentOnly = BothWays with
    {
        Choices = [0, 0.25, 0.5, 0.75, 1],
        Prior = 0.7,
    };

    /// <summary>
    /// Returns the ballot on the factor of the corrections. With class weights, a correction rests on a few rare rows, so it needs votes.
    /// </summary>
    public static Ballot BallotOf(HeadPlan head, bool hasLongRun)
    {
        var ballot = hasLongRun ? BothWays : RecentOnly;
        return head.ClassWeights.Count > 0 ? ballot with { Prior = 0 } : ballot;
    }

    /// <summary>The fraction of the recent correction that its own rows support. Without votes, no more of it is served.</summary>
    public double Support { get; init; } = 1;

    /// <summary>Adds a correction, and moves the scores toward a constant.</summary>
    /// <param name="factor">The correction's factor.</param>
    /// <param name="confidence">The factor of the scores' distance from <paramref name="center"/>.</param>
    /// <param name="center">The best constant scores.</param>
    /// <param name="levelRows">The rows on which a classifier keeps its mean probabilities, or null.</param>
    public HeadTrees Serve(double factor, double confidence, double[] center, SplitTable? levelRows)
    {
        var correction = factor < 0 ? LongRun : Recent;
        var sum =
            correction is null || factor == 0
                ? Stable
                : Stable.Add(correction.Scale(Math.Abs(factor)));
        var served = sum.Scale(
            confidence,
            Array.ConvertAll(center, score => (1 - confidence) * score)
        );
        if (levelRows is null || (ReferenceEquals(sum, Stable) && confidence == 1))
            return served;

        var score = Score(levelRows, center);
        var levels = ClassLevels
            .Of(score(0, 1), center.Length)
            .Zip(ClassLevels.Of(score(Math.Sign(factor), 1), center.Length), (stable, corrected) =>
                double.Lerp(stable, corrected, Math.Abs(factor))
            );
        return ClassLevels.Restore(served, score(factor, confidence), [.. levels]);
    }

    /// <summary>Returns a function that gives the scores of <see cref="Serve"/> for some rows, by factor and confidence.</summary>
    public Func<double, double, double[]> Score(SplitTable rows, double[] center)
    {
        var stable = Stable.Predict(rows);
        var recent = Recent?.Predict(rows) ?? new double[stable.Length];
        var longRun = LongRun?.Predict(rows) ?? new double[stable.Length];
        return (factor, confidence) =>
        {
            var scores = RowTables.Add(stable, Math.Abs(factor), factor < 0 ? longRun : recent);
            for (var i = 0; i < scores.Length; i++)
                scores[i] = double.Lerp(center[i % center.Length], scores[i], confidence);
            return scores;
        };
    }

    public IEnumerable<SafetensorsTensor> ToArrays(HeadPlan head)
    {
        var name = ParameterNames.Head(head.Name);
        return
        [
            .. Stable.ToArrays(CarriedArrays.Stable + name),
            .. Recent?.ToArrays(CarriedArrays.Recent + name) ?? [],
            .. LongRun?.ToArrays(CarriedArrays.LongRun + name) ?? [],
        ];
    }
}
