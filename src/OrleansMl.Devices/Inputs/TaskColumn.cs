using System.Collections;
using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Tasks;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Devices.Inputs;

/// <summary>The columns from which a task encodes tokens and labels. A cell holds the 32-bit token IDs, then their types, then the labels.</summary>
internal sealed class TaskColumn(DeviceInput input, TextTokenizer tokenizer)
    : Column(input.Name, input.Ids!, input.Datatype)
{
    private readonly TokenEncoder _encoder = TokenEncoder.Create(
        input.Encoding!,
        tokenizer,
        input.MaxTokens!.Value
    );

    public override IReadOnlyList<string> Names => input.Encoding!.Columns;

    public override IEnumerable<string> Tensors =>
        new[] { input.Ids, input.Mask, input.TypeIds, input.Labels }.OfType<string>();

    // Padding has no labels, and a model without a mask must be causal to be trained on a task.
    public override bool IsPadded => true;

    /// <summary>Predictions need only the text, or a cross-encoder's two texts.</summary>
    public override Column ForPrediction() =>
        input.Encoding!.Type is TokenEncoding.RerankingType
            ? new TaskColumn(
                input with
                {
                    Encoding = input.Encoding with { Columns = [Names[0], Names[1]] },
                },
                tokenizer
            )
            : new TextColumn(input, tokenizer);

    public override OrtValue CreateTensor(string tensorName, Cell[] cells)
    {
        var length = Math.Max(1, cells.Max(cell => ValuesOf(cell).Length));
        var padding =
            tensorName == input.Ids ? input.PadId ?? tokenizer.PadId
            : tensorName == input.Labels ? TokenEncoding.IgnoredLabel
            : 0;

        return Stack(Type, Array.ConvertAll(cells, Pad));

        Cell Pad(Cell cell)
        {
            var values = new int[length];
            Array.Fill(values, padding);
            if (tensorName == input.Mask)
                Array.Fill(values, 1, 0, (int)cell.Shape[0]);
            else
                ValuesOf(cell).CopyTo(values);

            return new Cell([length], Elements.Pack(values, Type));
        }

        ReadOnlySpan<int> ValuesOf(Cell cell)
        {
            var count = (int)cell.Shape[0];
            var all = MemoryMarshal.Cast<byte, int>(cell.Data.Span);
            return tensorName == input.Labels
                ? all[(2 * count)..]
                : all.Slice(tensorName == input.TypeIds ? count : 0, count);
        }
    }

    protected override Cell EncodeExample(
        IReadOnlyDictionary<string, object?> example,
        object? value
    ) =>
        Encode(
            Names
                .Select(name =>
                    example.TryGetValue(name, out var raw)
                        ? RawValue.Unwrap(raw) switch
                        {
                            null => null,
                            string text => text,
                            IEnumerable spans
                                when input.Encoding!.Tags is not null && name == Names[1] =>
                                RawSpans.ToJson(spans),
                            var relevance
                                when Names is [_, _, var last]
                                    && name == last
                                    && RawValue.ToNumber(relevance) is { } number =>
                                number.ToString(CultureInfo.InvariantCulture),
                            var other => throw RawValue.Mismatch($"a string in '{name}'", other),
                        }
                        : throw new InvalidInputException(
                            $"the task also needs the column '{name}'."
                        )
                )
                .ToList()
        );

    protected override Cell Encode(object? value)
    {
        var tokens = _encoder.Encode((IReadOnlyList<string?>)value!);
        int[] values = [.. tokens.Ids, .. tokens.TypeIds, .. tokens.Labels];

        return new Cell([tokens.Ids.Count], MemoryMarshal.AsBytes(values.AsSpan()).ToArray());
    }
}
