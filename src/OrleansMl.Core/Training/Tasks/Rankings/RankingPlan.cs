using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Tasks.Rankings;

/// <summary>A ranking. Its output is a score, whose order within a query is all that counts.</summary>
/// <param name="Query">The query column, which predictions do not need.</param>
public sealed record RankingPlan(string Query) : TaskPlan, IRelevanceGrades
{
    /// <summary>LightGBM takes integer labels and a gain for each, so grades are rounded to this many steps for training.</summary>
    private const int MaxLevel = 100 * RankingEvaluator.MaxRelevance;

    /// <summary>The levels per grade, a power of ten; null if the column can only hold integers.</summary>
    public double? LevelsPerGrade { get; init; }

    internal override TableTask Descriptor => (TableTask)TaskRegistry.Get(FeatureType.Ranking);

    /// <inheritdoc/>
    public override bool IsBoostedTrees() => true;

    /// <inheritdoc/>
    public override string GroupColumn() => Query;

    /// <summary>Returns the label that LightGBM gets for a grade.</summary>
    public float LevelOf(float grade) => (float)Math.Round(grade * (LevelsPerGrade ?? 1));

    /// <summary>Returns the gain of each label. All folds have the same, because LightGBM keeps one list per process.</summary>
    public IEnumerable<double> Gains() =>
        Enumerable
            .Range(0, 1 + (LevelsPerGrade is null ? RankingEvaluator.MaxRelevance : MaxLevel))
            .Select(level => Math.Pow(2, level / (LevelsPerGrade ?? 1)) - 1);

    internal static double ChooseLevelsPerGrade(double maxGrade) =>
        Math.Pow(10, Math.Floor(Math.Log10(MaxLevel / maxGrade)));

    internal override ModelSignature Describe(
        HeadPlan head,
        IReadOnlyList<TensorSignature> inputs
    ) =>
        new()
        {
            Inputs = inputs,
            Outputs = [Output(head, "FP32")],
            Objective = Descriptor.Key,
        };
}
