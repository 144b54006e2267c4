using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>A declared pipeline input.</summary>
internal sealed record PipelineInput
{
    [Key("The input's datatype.")]
    [Words(
        "BOOL",
        "UINT8",
        "UINT16",
        "UINT32",
        "UINT64",
        "INT8",
        "INT16",
        "INT32",
        "INT64",
        "FP16",
        "FP32",
        "FP64",
        "BYTES"
    )]
    public required string Datatype { get; init; }

    [Key(
        "The input's shape, excluding the batch dimension. Use -1 for a dimension of variable size."
    )]
    [Count(0, 8)]
    [Range(-1, int.MaxValue)]
    public required IReadOnlyList<long> Shape { get; init; }
}
