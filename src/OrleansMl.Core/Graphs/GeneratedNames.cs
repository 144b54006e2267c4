using System.Text.RegularExpressions;

namespace OrleansMl.Core.Graphs;

/// <summary>Recognizes the names that PyTorch's exporters give to the results of constant folding.</summary>
internal static partial class GeneratedNames
{
    /// <summary>Returns whether a name is like <c>onnx::MatMul_12</c>, <c>/fc/Transpose_output_0</c>, <c>val_7</c> or <c>193</c>.</summary>
    public static bool IsGenerated(string name) => Generated().IsMatch(name);

    [GeneratedRegex(
        @"^(onnx::.*|/.*|\d+|[a-z_]+_\d+|ones|zeros|full|expand|view|t|transpose|permute|embedding|slice|unsqueeze|cat|add|sub|mul|div)(#\d+)?$",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking
    )]
    private static partial Regex Generated();
}
