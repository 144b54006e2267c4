using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Engines.Onnx.Serving.Preprocessing;

/// <summary>Runs a graph through the <see cref="TaskCodec"/> in its metadata.</summary>
internal sealed class CodecPreprocessor(TaskCodec codec, long maxOutputBytes) : IPreprocessor
{
    public IReadOnlyList<TensorSignature> Scores { get; } = codec.DescribeScores();

    /// <summary>Returns a model's codec, or null if it has none.</summary>
    public static TaskCodec? Read(InferenceSession session) =>
        session.ModelMetadata.CustomMetadataMap.TryGetValue(TaskCodec.MetadataKey, out var json)
            ? TaskCodec.Parse(json)
            : null;

    public InferenceTensor[] Run(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<TensorSignature> outputs,
        Func<InferenceTensor[], string[], InferenceTensor[]> run,
        int scale = 1
    )
    {
        if (Preprocessor.CountRows(inputs) == 0)
            return [.. outputs.Select(RowByRowRun.Empty)];

        var results = codec.Run(inputs, outputs, run);
        return results.Sum(result => (long)result.Data.Length) <= maxOutputBytes
            ? results
            : throw new InvalidInputException(
                $"the outputs exceed the limit of {maxOutputBytes:N0} bytes; send fewer rows."
            );
    }
}
