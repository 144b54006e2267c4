using System.Runtime.InteropServices;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.FineTuning;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>Pads token sequences for a graph, and keeps the padding short.</summary>
internal static class TokenBatches
{
    /// <summary>Another group costs about as much as this many tokens, because its attention runs separately.</summary>
    private const int TokensPerGroupOnCpu = 3;

    /// <summary>A GPU computes many tokens in the time that it takes to launch a kernel.</summary>
    private const int TokensPerGroupOnGpu = 128;

    /// <summary>Returns the graph's input tensors, padded to the longest text unless the graph fixes their length.</summary>
    /// <param name="input">The graph's inputs.</param>
    /// <param name="tokens">Rows in the form of <see cref="TokenTransform"/>.</param>
    public static IEnumerable<torch.Tensor> Pad(GraphPreprocessing input, torch.Tensor tokens)
    {
        var length = input.HasVariableLength()
            ? LengthsOf(input, tokens).Max()
            : input.Values.Shape[1];
        var ids = Fit(0, TokenTransform.NoToken);
        yield return ids.masked_fill(ids.lt(0), input.PadId!.Value);
        if (input.Mask is not null)
            yield return ids.ge(0);
        if (input.TypeIds is not null)
            yield return input.Labels is null ? ids.zeros_like() : Fit(2, 0);
        if (input.HasSeparateLabels && input.HasVariableLength())
            length = LengthsOf(input, tokens, block: 1).Max();
        if (input.Labels is not null)
            yield return Fit(1, TokenEncoding.IgnoredLabel);

        torch.Tensor Fit(int block, int padding)
        {
            var values = BlockOf(input, tokens, block);
            return length <= values.shape[1]
                ? values.narrow(1, 0, length)
                : torch.nn.functional.pad(values, [0, length - values.shape[1]], value: padding);
        }
    }

    /// <summary>Divides a batch's rows into groups of similar length, so that one long text does not slow down all others.</summary>
    /// <param name="texts">Each text input of variable length, with its rows.</param>
    public static IReadOnlyList<long[]> Group(
        IReadOnlyList<(GraphPreprocessing Input, torch.Tensor Tokens)> texts
    )
    {
        var lengths = texts.Select(text => LengthsOf(text.Input, text.Tokens)).ToList();
        long[] rows =
        [
            .. Enumerable
                .Range(0, lengths[0].Length)
                .Select(row => (long)row)
                .OrderBy(row => lengths[0][row]),
        ];

        // Without a mask, padding would change a text's result.
        return texts.Any(text => text.Input.Mask is null)
            ?
            [
                .. rows.GroupBy(row => string.Join(' ', lengths.Select(input => input[row])))
                    .Select(group => group.ToArray()),
            ]
            : Split(
                rows,
                lengths[0],
                texts[0].Tokens.device_type is DeviceType.CPU
                    ? TokensPerGroupOnCpu
                    : TokensPerGroupOnGpu
            );
    }

    /// <summary>Returns the number of tokens in each row, which is at least 1.</summary>
    public static long[] LengthsOf(GraphPreprocessing input, torch.Tensor tokens, int block = 0) =>
        MemoryMarshal
            .Cast<byte, long>(BlockOf(input, tokens, block).ge(0).sum(1).clamp_min(1).cpu().bytes)
            .ToArray();

    private static List<long[]> Split(long[] sorted, long[] lengths, int tokensPerGroup)
    {
        var cut = Enumerable.Range(1, sorted.Length).MaxBy(SavedTokens);
        return SavedTokens(cut) <= tokensPerGroup
            ? [sorted]
            :
            [
                .. Split(sorted[..cut], lengths, tokensPerGroup),
                .. Split(sorted[cut..], lengths, tokensPerGroup),
            ];

        long SavedTokens(int count) => count * (lengths[sorted[^1]] - lengths[sorted[count - 1]]);
    }

    private static torch.Tensor BlockOf(GraphPreprocessing input, torch.Tensor tokens, int block)
    {
        var width = tokens.shape[1] / (input.Labels is null ? 1 : TokenTransform.EncodedBlocks);
        return tokens.narrow(1, block * width, width);
    }
}
