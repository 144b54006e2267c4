using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Serving.Pipelines.Conditions;

/// <summary>The rows over which a condition is evaluated.</summary>
/// <param name="Value">Returns the value in a slot, restricted to these rows.</param>
internal sealed record ConditionRows(int Count, Func<int, InferenceTensor> Value)
{
    public static bool[] Booleans(InferenceTensor tensor) =>
        MemoryMarshal.Cast<byte, bool>(tensor.Data.Span).ToArray();
}
