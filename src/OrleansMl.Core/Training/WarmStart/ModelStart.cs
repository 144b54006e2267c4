using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Core.Training.WarmStart;

/// <summary>The planner's view of the base version for fine-tuning.</summary>
/// <param name="Version">The version's display name.</param>
/// <param name="Dataset">The version's training dataset; null if unknown.</param>
public sealed record ModelStart(string Version, ModelPlan Plan, DatasetVersionId? Dataset)
{
    /// <summary>Its ONNX graph, if that is what is trained; null for a configured model.</summary>
    public GraphStart? Graph { get; init; }

    /// <summary>For inputs and outputs that <see cref="FeatureMatching"/> renamed: the prefix of their arrays in the weights file, by the prefix in <see cref="Plan"/>.</summary>
    internal IReadOnlyDictionary<string, string> StoredPrefixes { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The plans of an ensemble's members, of which <see cref="Plan"/> is the first; empty for a single model.</summary>
    public IReadOnlyList<ModelPlan> Members { get; init; } = [];

    /// <summary>The plan with the embeddings that <see cref="Plan"/> shows as one-hot features; null if there are none.</summary>
    public ModelPlan? Embedded { get; init; }

    internal IReadOnlyList<ModelPlan> MemberPlans => Members.Count > 0 ? Members : [Plan];

    private string MemberPrefix { get; init; } = "";

    /// <summary>Creates the view of a single model or of an ensemble's members.</summary>
    public static ModelStart Of(
        string version,
        IReadOnlyList<ModelPlan> plans,
        DatasetVersionId? dataset
    )
    {
        ArgumentNullException.ThrowIfNull(plans);
        return new(version, plans[0], dataset) { Members = plans.Count > 1 ? plans : [] };
    }

    /// <summary>Returns the view of one member of an ensemble.</summary>
    internal ModelStart Member(int index) =>
        this with
        {
            Plan = MemberPlans[index],
            Members = [],
            MemberPrefix = ParameterNames.Member(index, MemberPlans.Count),
        };

    /// <summary>Returns the name that an array, or a prefix of arrays, has in this version's weights file.</summary>
    public string StoredName(string name)
    {
        foreach (var (prefix, stored) in StoredPrefixes)
        {
            if (LearningRateMultipliers.Covers(prefix, name))
                return MemberPrefix + stored + name[prefix.Length..];
        }
        return MemberPrefix + name;
    }

    /// <summary>Returns the names of its inputs by column.</summary>
    internal Dictionary<string, string> InputNames() =>
        Plan.Inputs.DistinctBy(input => input.Column).ToDictionary(i => i.Column, i => i.Name);

    /// <summary>Returns the types that inferred inputs inherit, by column.</summary>
    internal Dictionary<string, FeatureType> InputTypes() =>
        Plan
            .Inputs.DistinctBy(input => input.Column)
            .ToDictionary(i => i.Column, i => FeatureMatching.TypeOf(i.Transform));

    /// <summary>If its dataset is split by time: the end of the rows that it was trained on.</summary>
    public SplitBoundary? TrainedUntil { get; init; }

    /// <summary>The rows that it has seen; null if they are unknown.</summary>
    public SeenRows? Seen { get; init; }

    /// <summary>Whether the version was cross-validated, and therefore also trained on the validation rows.</summary>
    public bool IsCrossValidated { get; init; }

    public InputPlan? Input(string name) => Plan.Inputs.FirstOrDefault(input => input.Name == name);

    public HeadPlan? Head(string name) => Plan.Heads.FirstOrDefault(head => head.Name == name);

    /// <summary>Checks whether the base version was trained on a version of this dataset.</summary>
    public bool Knows(DatasetManifest dataset) =>
        Dataset is { } known && dataset is not null && known.Name == dataset.Id.Name;

    /// <summary>Counts the rows added to all splits since the base version was trained.</summary>
    public long NewRowsOf(DatasetManifest dataset) =>
        Dataset is { } known ? dataset.AddedAfter(known.Version).Sum(range => range.Rows) : 0;
}
