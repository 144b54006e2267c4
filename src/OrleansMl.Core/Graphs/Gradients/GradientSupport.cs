using OrleansMl.Core.Graphs.Gradients.Rules;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Graphs.Gradients;

/// <summary>Decides from a graph's structure whether the rules can differentiate it.</summary>
internal static class GradientSupport
{
    /// <summary>Returns the first obstacle as a clause that names the operator, or null.</summary>
    public static string? FindObstacle(GradientPath path) =>
        path.Outputs.Any(path.IsActive)
            ? path
                .Nodes.Select(node => FindObstacle(path, node))
                .FirstOrDefault(found => found is not null)
            : "no gradient reaches any of its trained weights";

    private static string? FindObstacle(GradientPath path, NodeProto node)
    {
        var isKnown =
            RuleTable.Rules.ContainsKey(node.OpType)
            || Decompositions.Has(node)
            || node.OpType is "Dropout" or "If" or "SplitToSequence" or "Upsample";
        if (!isKnown || node.Domain is not ("" or "ai.onnx"))
            return $"{node.Describe()} cannot be differentiated";

        return FindUnsupportedUse(path, node) is { } use
            ? $"{node.Describe()} cannot be differentiated with {use}"
            : GraphSupport.FindObstacle(node);
    }

    private static string? FindUnsupportedUse(GradientPath path, NodeProto node) =>
        node.OpType switch
        {
            "If" when !path.DependsOnlyOnShapes(node.Input[0]) =>
                "a condition that depends on the data",
            "SequenceAt"
                when path.Index.ProducerOf(node.Input[0]) is not { OpType: "SplitToSequence" } =>
                "a sequence that is not a split tensor",
            "LSTM" when HasInputFrom(node, 7) => "peepholes",
            "Attention" when HasInputFrom(node, 4) => "a key-value cache",
            "Attention"
            or "BatchNormalization"
            or "LayerNormalization"
                when node
                    .Output.Skip(1)
                    .Any(name =>
                        name.Length > 0
                        && (path.Index.UsesOf(name).Any() || path.Outputs.Contains(name))
                    ) => "more than one output in use",
            "BatchNormalization" when node.Input.Skip(3).Any(path.IsActive) =>
                "a trained mean or variance",
            "Einsum" when EinsumRule.HasDiagonal(node) =>
                "an index that is repeated in one operand",
            _ => node
                .Attribute.Where(attribute => !IsSupported(attribute))
                .Select(attribute => $"the attribute {attribute.Name}")
                .FirstOrDefault(),
        };

    private static bool HasInputFrom(NodeProto node, int first) =>
        node.Input.Skip(first).Any(name => name.Length > 0);

    private static bool IsSupported(AttributeProto attribute) =>
        attribute.Name switch
        {
            "clip" or "softcap" => attribute.F == 0,
            "layout" => attribute.I == 0,
            "activation_alpha" or "activation_beta" => attribute.Floats.Count == 0,
            "keep_aspect_ratio_policy" => attribute.S.ToStringUtf8() == "stretch",
            _ => true,
        };
}
