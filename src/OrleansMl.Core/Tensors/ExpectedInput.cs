using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Tensors;

/// <summary>What <see cref="TensorValidation"/> needs to know about an input, derived once instead of for each request.</summary>
internal sealed class ExpectedInput(TensorSignature signature)
{
    private static readonly ConditionalWeakTable<ModelSignature, ExpectedInput[]> Cache = [];

    public TensorSignature Signature { get; } = signature;

    public long[] Shape { get; } = [.. signature.Shape];

    /// <inheritdoc cref="TensorDatatypes.SizeOf"/>
    public int? ElementSize { get; } = TensorDatatypes.SizeOf(signature.Datatype);

    /// <summary>Spells strings as in training; null if they reach the model unchanged.</summary>
    public ModelInput? Speller { get; private init; }

    /// <summary>Whether the input must have as many rows as the model's first.</summary>
    public bool HasRowsOfFirst { get; private init; }

    public static ExpectedInput[] Of(ModelSignature model) => Cache.GetValue(model, Describe);

    private static ExpectedInput[] Describe(ModelSignature model)
    {
        var isBatched = model.Inputs.All(input => input.Shape is [< 0, ..]);
        return
        [
            .. model.Inputs.Select(
                (input, index) =>
                    new ExpectedInput(input)
                    {
                        Speller = IsRespelled(input) ? ModelInputs.Of(model)[index] : null,
                        HasRowsOfFirst = isBatched && HaveSameRows(model.Inputs[0], input),
                    }
            ),
        ];
    }

    private static bool IsRespelled(TensorSignature input) =>
        input
            is { Datatype: TensorDatatypes.Bytes, Optional: false }
                and ({ Values.Count: > 0 } or { Normalized: true });

    // Always true for models trained here; imported models indicate it with a shared dimension name.
    private static bool HaveSameRows(TensorSignature a, TensorSignature b) =>
        a.Dimensions is null
        || (ProbeShapes.NameOf(a, 0) is { Length: > 0 } name && name == ProbeShapes.NameOf(b, 0));
}
