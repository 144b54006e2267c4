using System.Runtime.InteropServices;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Tasks.LanguageModels;
using OrleansMl.Engines.Onnx.Serving.Postprocessing;

namespace OrleansMl.Engines.Onnx.Serving.Preprocessing;

/// <summary>Runs a graph on image files and texts, a bounded number of rows at a time.</summary>
internal sealed class Preprocessor : IPreprocessor
{
    private const int MaxPixelValues = 4 * 224 * 224 * 3;

    private readonly ImageFeed[] _images;
    private readonly TextFeed[] _texts;
    private readonly Dictionary<
        string,
        (OutputPostprocessing Step, IOutputDecoder Decoder)
    > _decoders;
    private readonly HashSet<string> _preprocessed;
    private readonly IReadOnlyList<string> _graphOutputs;
    private readonly bool _isRowByRow;
    private readonly int _maxRows;
    private readonly int _deviceRows;
    private readonly long _maxOutputBytes;

    /// <param name="deviceRows">The most rows of one run on a GPU that pads its batches; otherwise 0.</param>
    public Preprocessor(
        ModelPreprocessing preprocessing,
        InferenceSession session,
        long maxOutputBytes,
        int deviceRows
    )
    {
        var graph = session.InputMetadata;
        _images =
        [
            .. preprocessing
                .Inputs.OfType<ImageInput>()
                .Select(input => new ImageFeed(input, graph)),
        ];
        _texts =
        [
            .. preprocessing
                .Inputs.OfType<TextInput>()
                .Select(input => new TextFeed(input, graph)
                {
                    LanguageModel = FindLanguageModel(session),
                }),
        ];
        _preprocessed =
        [
            .. preprocessing.Inputs.Select(input => input.Name),
            .. preprocessing.Inputs.Select(input => (input as TextInput)?.Pair).OfType<string>(),
        ];
        _graphOutputs = session.OutputNames;
        _maxOutputBytes = maxOutputBytes;

        _isRowByRow =
            graph.Values.Any(input => input.Dimensions is [1, ..])
            || _texts.Any(text => !text.AllowsPadding);
        _maxRows = Math.Max(1, MaxPixelValues / Math.Max(1, _images.Sum(image => image.Length)));
        _deviceRows = _isRowByRow ? 0 : deviceRows;

        var steps = preprocessing.Outputs ?? [];
        _decoders = steps.ToDictionary(
            step => step.Name,
            step => (step, CreateDecoder(step)),
            StringComparer.Ordinal
        );
        Scores =
        [
            .. steps.Select(step => new TensorSignature
            {
                Name = step.Tensor,
                Datatype = "FP32",
                Shape =
                [
                    .. session.OutputMetadata[step.Tensor].Dimensions.Select(size => (long)size),
                ],
            }),
        ];
    }

    public IReadOnlyList<TensorSignature> Scores { get; }

    public InferenceTensor[] Run(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<TensorSignature> outputs,
        Func<InferenceTensor[], string[], InferenceTensor[]> run,
        int scale = 1
    )
    {
        var rows = CountRows(inputs);
        if (rows == 0)
            return [.. outputs.Select(RowByRowRun.Empty)];

        var plain = outputs.Where(output => !_decoders.ContainsKey(output.Name)).ToList();
        var results = plain.Count == 0 ? [] : RunGraph(inputs, plain, run, scale);
        return
        [
            .. outputs.Select(output =>
                Array.Find(results, result => result.Name == output.Name)
                ?? Decode(output.Name, inputs[0], run, scale)
            ),
        ];
    }

    // A classifier that was fine-tuned from a language model keeps its metadata.
    private static LanguageModelInfo? FindLanguageModel(InferenceSession session) =>
        session.OutputNames.Contains(LanguageModelInfo.Output)
            ? LanguageModelInfo.Parse(
                session.ModelMetadata.CustomMetadataMap.GetValueOrDefault(LanguageModelInfo.Key)
            )
            : null;

    private IOutputDecoder CreateDecoder(OutputPostprocessing step) =>
        step switch
        {
            SpanOutput spans => new SpanDecoder(spans, _texts[0], roundsUp: _deviceRows > 0),
            MaskOutput mask => new MaskDecoder(mask, _images[0]),
            _ => throw new NotSupportedException($"The output '{step.Name}' has no decoder."),
        };

    private InferenceTensor Decode(
        string name,
        InferenceTensor input,
        Func<InferenceTensor[], string[], InferenceTensor[]> run,
        int scale
    )
    {
        var (step, decoder) = _decoders[name];
        var data = TensorValues.OfBytes([
            .. decoder.Decode(
                input,
                lengths => CreateBuckets(lengths, isPerToken: false, scale),
                tensors => run(tensors, [step.Tensor])[0]
            ),
        ]);
        CheckSize(data.Length);

        return new InferenceTensor
        {
            Name = name,
            Datatype = TensorDatatypes.Bytes,
            Shape = [input.Shape[0]],
            Data = data,
        };
    }

    private void CheckSize(long bytes)
    {
        if (bytes > _maxOutputBytes)
            throw new InvalidInputException(
                $"the outputs exceed the limit of {_maxOutputBytes:N0} bytes; send fewer rows."
            );
    }

    private InferenceTensor[] RunGraph(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<TensorSignature> outputs,
        Func<InferenceTensor[], string[], InferenceTensor[]> run,
        int scale
    )
    {
        var rows = (int)inputs[0].Shape[0];
        var given = inputs.ToDictionary(input => input.Name, StringComparer.Ordinal);
        var tokens = Array.ConvertAll(_texts, text => text.Encode(given));
        var files = Array.ConvertAll(_images, image => TensorValues.Elements(given[image.Name]));
        int[] lengths =
        [
            .. Enumerable
                .Range(0, rows)
                .Select(row =>
                    _texts.Index().Sum(text => text.Item.LengthOf(tokens[text.Index][row].Ids))
                ),
        ];

        // Outputs with one value per token need the same padding in every row.
        var isPerToken =
            _texts.Length > 0 && outputs.Any(output => output.Shape is [_, < 0, _, ..]);
        var buckets = CreateBuckets(lengths, isPerToken, scale);
        string[] computed =
        [
            .. outputs
                .Select(output => output.Name)
                .Intersect(_graphOutputs, StringComparer.Ordinal),
        ];
        var results = computed.Length == 0 ? [] : RunBuckets(buckets, rows, RunBucket);
        return
        [
            .. outputs.Select(output =>
                Array.Find(results, result => result.Name == output.Name) ?? CountTokens(tokens[0])
            ),
        ];

        InferenceTensor[] RunBucket(int[] bucket)
        {
            var memory = new TensorMemory();
            var result = run(
                [
                    .. _images.Select((image, i) => image.Decode(files[i], bucket, memory)),
                    .. _texts.SelectMany(
                        (text, i) =>
                            text.Pad(
                                Array.ConvertAll(bucket, row => tokens[i][row]),
                                roundsUp: _deviceRows > 0 && !isPerToken
                            )
                    ),
                    .. inputs
                        .Where(input => !_preprocessed.Contains(input.Name))
                        .Select(input => TensorRows.Take(input, bucket)),
                ],
                computed
            );
            memory.Release();
            return result;
        }
    }

    private IEnumerable<int[]> CreateBuckets(int[] lengths, bool isPerToken, int scale)
    {
        var maxRows = _isRowByRow ? 1 : _maxRows * scale;
        var rows = Enumerable.Range(0, lengths.Length);
        if (isPerToken)
            return rows.Chunk(maxRows);
        return _deviceRows > 0
            ? rows.OrderBy(row => lengths[row]).Chunk(_deviceRows)
            : LengthBuckets.Of(lengths, maxRows, scale);
    }

    private InferenceTensor[] RunBuckets(
        IEnumerable<int[]> buckets,
        int rows,
        Func<int[], InferenceTensor[]> run
    )
    {
        List<InferenceTensor[]> results = [];
        var source = new int[rows];
        var position = new int[rows];
        var bytes = 0L;
        foreach (var bucket in buckets)
        {
            foreach (var (i, row) in bucket.Index())
            {
                source[row] = results.Count;
                position[row] = i;
            }
            results.Add(run(bucket));

            foreach (var output in results[^1])
            {
                if (output.Shape is not [var returned, ..] || returned != bucket.Length)
                    throw new InvalidInputException(
                        $"the output '{output.Name}' has the shape [{string.Join(", ", output.Shape)}] for {bucket.Length} row(s), expected one result per row."
                    );
                bytes += output.Data.Length;
            }
            CheckSize(bytes);
        }
        return
        [
            .. results[0]
                .Select(
                    (_, i) =>
                        TensorRows.Merge(results.ConvertAll(result => result[i]), source, position)
                ),
        ];
    }

    internal static int CountRows(IReadOnlyList<InferenceTensor> inputs)
    {
        if (inputs.Any(input => input.Shape.Count == 0 || input.Shape[0] != inputs[0].Shape[0]))
            throw new InvalidInputException(
                $"all inputs must have the same number of rows, but their shapes are {string.Join(", ", inputs.Select(input => $"'{input.Name}' [{string.Join(", ", input.Shape)}]"))}."
            );
        return (int)inputs[0].Shape[0];
    }

    private static InferenceTensor CountTokens((int[] Ids, int[] TypeIds)[] texts) =>
        new()
        {
            Name = Encoders.TokenCount,
            Datatype = "INT64",
            Shape = [texts.Length, 1],
            Data = MemoryMarshal
                .AsBytes(Array.ConvertAll(texts, text => text.Ids.LongLength).AsSpan())
                .ToArray(),
        };
}
