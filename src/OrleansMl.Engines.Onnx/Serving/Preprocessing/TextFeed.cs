using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Serving.Acceleration;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Tasks.LanguageModels;
using OrleansMl.Engines.Onnx.Serving.Sharing;
using OrleansMl.Updates.Tasks;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Engines.Onnx.Serving.Preprocessing;

/// <summary>Fills a graph's token inputs from texts.</summary>
internal sealed class TextFeed(TextInput input, IReadOnlyDictionary<string, NodeMetadata> graph)
{
    private const int MinPaddedLength = 16;

    private readonly TextTokenizer _tokenizer = SharedTokenizers.Get(input);

    /// <summary>The sequence length that the graph requires; negative if it accepts any length.</summary>
    private readonly int _fixedLength = graph[input.Ids].Dimensions[1];

    public string Name => input.Name;

    /// <summary>Set if the texts are prompts of a causal language model.</summary>
    public LanguageModelInfo? LanguageModel { get; init; }

    /// <summary>Whether a text's result stays the same when it is padded to the length of another text.</summary>
    public bool AllowsPadding => input.Mask is not null || _fixedLength > 0;

    private int MaxTokens =>
        _fixedLength > 0 ? Math.Min(_fixedLength, input.MaxTokens) : input.MaxTokens;

    /// <summary>Returns the number of positions that a text occupies on its own.</summary>
    public int LengthOf(int[] ids) => Math.Max(Math.Max(1, _fixedLength), ids.Length);

    /// <summary>Returns each row's token IDs, and their types if it is a pair.</summary>
    public (int[] Ids, int[] TypeIds)[] Encode(
        IReadOnlyDictionary<string, InferenceTensor> request
    ) =>
        input.Pair is { } pair
            ?
            [
                .. Read(request[Name])
                    .Zip(Read(request[pair]), (first, second) =>
                        _tokenizer.EncodePair(first, second, MaxTokens)
                    ),
            ]
            :
            [
                .. Read(request[Name])
                    .Select(text =>
                        (
                            LanguageModel is null
                                ? _tokenizer.Encode(text, MaxTokens)
                                : Prompts.Encode(_tokenizer, LanguageModel.Chat, text, MaxTokens),
                            Array.Empty<int>()
                        )
                    ),
            ];

    /// <summary>Divides each text into windows, instead of truncating it.</summary>
    public TextWindows[] Split(InferenceTensor texts) =>
        [.. Read(texts).Select(text => new TextWindows(text, _tokenizer, MaxTokens))];

    /// <summary>Pads the texts to the longest one, or with <paramref name="roundsUp"/> to one of the <see cref="PaddedSizes"/>.</summary>
    public IEnumerable<InferenceTensor> Pad((int[] Ids, int[] TypeIds)[] texts, bool roundsUp)
    {
        var length = texts.Max(text => LengthOf(text.Ids));
        if (roundsUp && _fixedLength < 0)
            length = PaddedSizes.RoundUp(
                Math.Max(length, MinPaddedLength),
                Math.Max(length, input.MaxTokens)
            );

        var ids = new int[texts.Length * length];
        var mask = new int[texts.Length * length];
        var types = new int[ids.Length];
        Array.Fill(ids, _tokenizer.PadId);
        foreach (var (row, text) in texts.Index())
        {
            text.Ids.CopyTo(ids, row * length);
            text.TypeIds.CopyTo(types, row * length);
            Array.Fill(mask, 1, row * length, text.Ids.Length);
        }

        yield return ToTensor(input.Ids, ids, length);
        if (input.Mask is not null)
            yield return ToTensor(input.Mask, mask, length);
        if (input.TypeIds is not null)
            yield return ToTensor(input.TypeIds, types, length);
    }

    private static IEnumerable<string> Read(InferenceTensor texts) =>
        TensorValues
            .Elements(texts)
            .Select(
                (text, row) =>
                    Utf8.IsValid(text.Span)
                        ? Encoding.UTF8.GetString(text.Span)
                        : throw new InvalidInputException(
                            $"row {row + 1} of the input '{texts.Name}' is not UTF-8 text."
                        )
            );

    private InferenceTensor ToTensor(string name, ReadOnlySpan<int> values, int length)
    {
        var datatype = OnnxDatatypes.NameOf(graph[name].ElementDataType)!;
        var data = new byte[values.Length * TensorDatatypes.SizeOf(datatype)!.Value];
        switch (datatype)
        {
            case "INT64":
                TensorPrimitives.ConvertTruncating(
                    values,
                    MemoryMarshal.Cast<byte, long>(data.AsSpan())
                );
                break;
            case "FP32":
                TensorPrimitives.ConvertTruncating(
                    values,
                    MemoryMarshal.Cast<byte, float>(data.AsSpan())
                );
                break;
            case "BOOL":
                TensorPrimitives.ConvertTruncating(values, data.AsSpan());
                break;
            default:
                MemoryMarshal.AsBytes(values).CopyTo(data);
                break;
        }
        return new InferenceTensor
        {
            Name = name,
            Datatype = datatype,
            Shape = [values.Length / length, length],
            Data = data,
        };
    }
}
