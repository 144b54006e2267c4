using System.Runtime.InteropServices;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Tasks;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Devices.Inputs;

/// <summary>A column of text. Its cells hold 32-bit token IDs.</summary>
internal sealed class TextColumn(DeviceInput input, TextTokenizer tokenizer)
    : Column(input.Name, input.Ids!, input.Datatype)
{
    public override IEnumerable<string> Tensors =>
        new[] { input.Ids, input.Mask, input.TypeIds }.OfType<string>();

    public override bool IsPadded => input.Mask is not null;

    public override bool IsOptional => input.Optional;

    public override OrtValue CreateTensor(string tensorName, Cell[] cells)
    {
        var length = Math.Max(1, cells.Max(cell => cell.Shape[0]));
        return Stack(Type, Array.ConvertAll(cells, Pad));

        Cell Pad(Cell cell)
        {
            var tokens = MemoryMarshal.Cast<byte, int>(cell.Data.Span);
            var values = new int[length];
            if (tensorName == input.Ids)
            {
                Array.Fill(values, input.PadId ?? tokenizer.PadId);
                tokens.CopyTo(values);
            }
            else if (tensorName == input.Mask)
            {
                Array.Fill(values, 1, 0, tokens.Length);
            }
            return new Cell([length], Elements.Pack(values, Type));
        }
    }

    protected override Cell Encode(object? value)
    {
        var text =
            value is null && input.Optional
                ? ""
                : value as string ?? throw RawValue.Mismatch("a string", value);
        var tokens =
            input.Encoding?.Type is TokenEncoding.CausalLmType
                ? Prompts.Encode(tokenizer, chat: null, text, input.MaxTokens!.Value)
                : tokenizer.Encode(text, input.MaxTokens!.Value);
        return new Cell([tokens.Length], MemoryMarshal.AsBytes(tokens.AsSpan()).ToArray());
    }
}
