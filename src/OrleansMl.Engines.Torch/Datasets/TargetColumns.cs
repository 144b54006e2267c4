using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Describes a plan's training targets.</summary>
internal static class TargetColumns
{
    /// <summary>The heads that predict a column: all but a representation and an objective.</summary>
    public static IReadOnlyList<HeadPlan> Predicting(this ModelPlan plan) =>
        [.. plan.Heads.Where(head => head.HasTarget())];

    /// <summary>Checks whether training uses two augmented views of each row.</summary>
    public static bool LearnsFromPairs(this ModelPlan plan) =>
        plan.Heads.Any(head => head.Type is FeatureType.Representation);
}
