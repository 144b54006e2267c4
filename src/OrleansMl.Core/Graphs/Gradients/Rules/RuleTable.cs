using System.Collections.Frozen;

namespace OrleansMl.Core.Graphs.Gradients.Rules;

/// <summary>The differentiable operators. A rule returns the gradients of a node's leading inputs, with null for an input that has none.</summary>
internal static class RuleTable
{
    public static FrozenDictionary<string, Func<ForwardNode, Symbol?[]>> Rules { get; } =
        new[]
        {
            UnaryRules.All,
            ElementwiseRules.All,
            ReductionRules.All,
            MovementRules.All,
            MatrixRules.All,
            SpatialRules.All,
            NormalizationRules.All,
            RecurrentRules.All,
        }
            .SelectMany(rules => rules)
            .ToFrozenDictionary();
}
