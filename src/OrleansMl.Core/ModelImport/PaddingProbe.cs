using System.Numerics.Tensors;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Tensors;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Core.ModelImport;

/// <summary>Runs a graph to find out whether padding changes a text's result. A mask does not prove otherwise: some graphs read the last position.</summary>
internal sealed class PaddingProbe(
    IInferenceSession session,
    TokenGraphInputs inputs,
    TextTokenizer tokenizer,
    OutputSelector outputs
)
{
    private const string Sample = "the quick brown fox jumps over the lazy dog";
    private const int Length = 16;

    /// <summary>Checks whether a text has another result alone than padded on the right.</summary>
    public bool IsChangedByPadding(int maxTokens, int padId)
    {
        var length = Math.Min(Length, maxTokens);
        var text = EncodeWithin(length);
        return Differ(Run(text, 0, text.Length, padId), Run(text, 0, length, padId));
    }

    /// <summary>Checks whether a text has another result padded on the left than on the right.</summary>
    public bool IsChangedBySide(int length, int padId)
    {
        var text = EncodeWithin(Math.Min(Length, length));
        var right = Run(text, 0, length, padId);

        // With a mask, pooling finds the tokens on either side.
        return right is not null
            && (inputs.Mask is null || OutputSelector.IsVector(right))
            && Differ(right, Run(text, length - text.Length, length, padId));
    }

    /// <summary>Compares the values that both results have, which for one vector per token are those of the text.</summary>
    private static bool Differ(InferenceTensor? first, InferenceTensor? second)
    {
        if (first is null || second is null)
            return false;

        var a = TensorValues.Numbers(first);
        var b = TensorValues.Numbers(second);
        var tolerance = first.Datatype is "FP16" ? 1e-2 : 1e-3;
        var limit = tolerance * Math.Abs(TensorPrimitives.MaxMagnitude<double>(a));
        return a.Zip(b).Any(pair => Math.Abs(pair.First - pair.Second) > limit);
    }

    private int[] EncodeWithin(int length) =>
        tokenizer.Encode(Sample, Math.Max(tokenizer.SpecialTokenCount, length - 2));

    /// <summary>Returns null if the graph rejects the length. The import's test run reports graphs that reject their limit.</summary>
    private InferenceTensor? Run(int[] text, int start, int length, int padId)
    {
        if (text.Length == 0)
            return null;

        var tensors = session
            .Signature.Inputs.Where(input => !input.Optional)
            .Select(input =>
            {
                var size = TensorDatatypes.SizeOf(input.Datatype) ?? 0;
                var data = new byte[length * size];
                for (var i = 0; i < length && size > 0; i++)
                {
                    var value = ValueAt(input.Name, i - start);
                    TensorValues.Write(input.Datatype, data.AsSpan(i * size, size), value, value);
                }
                return new InferenceTensor
                {
                    Name = input.Name,
                    Datatype = input.Datatype,
                    Shape = [1, length],
                    Data = data,
                };
            });
        try
        {
            return outputs.Choose(session.Run([.. tensors], []));
        }
        catch (InvalidInputException)
        {
            return null;
        }

        int ValueAt(string input, int position)
        {
            var isText = position >= 0 && position < text.Length;
            if (input == inputs.Ids.Name)
                return isText ? text[position] : padId;
            if (input == inputs.Mask?.Name)
                return isText ? 1 : 0;
            return input == inputs.Positions?.Name ? Math.Clamp(position, 0, text.Length) : 0;
        }
    }
}
