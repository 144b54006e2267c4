using OrleansMl.Contracts.Labeling;
using OrleansMl.Labeling.Models;

namespace OrleansMl.Labeling.Tasks;

/// <summary>Translates between the label models and their names in documents and results.</summary>
internal static class LabelModelText
{
    private const int MaxPairs = 100;

    private static readonly Dictionary<string, LabelModelKind> Kinds = new()
    {
        ["auto"] = LabelModelKind.Auto,
        ["majority"] = LabelModelKind.MajorityVote,
        ["generative"] = LabelModelKind.Generative,
        ["weighted"] = LabelModelKind.WeightedVote,
    };

    public static LabelModelKind Parse(string name) => Kinds[name];

    public static string NameOf(LabelModelKind kind) => Kinds.First(each => each.Value == kind).Key;

    /// <summary>Names the most strongly correlated pairs.</summary>
    public static IReadOnlyList<CorrelatedFunctions> Describe(
        IEnumerable<FunctionCorrelation> pairs,
        LabelingSnapshot labeling
    ) =>
        [
            .. pairs
                .Take(MaxPairs)
                .Select(pair => new CorrelatedFunctions
                {
                    First = labeling.Functions[pair.First].Name,
                    Second = labeling.Functions[pair.Second].Name,
                    Correlation = pair.Correlation,
                }),
        ];
}
