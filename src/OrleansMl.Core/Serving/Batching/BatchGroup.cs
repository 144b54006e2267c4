using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Serving.Batching;

/// <summary>What calls must have in common to share a run: every dimension but the first, a similar text length, and the outputs asked for. Immutable.</summary>
public sealed class BatchGroup : IEquatable<BatchGroup>
{
    /// <summary>The group of calls that have no dynamic dimension except the first and request all outputs.</summary>
    public static BatchGroup Plain { get; } = new([], []);

    // Batching large photos would copy them, and decode them on one thread.
    private const int MaxBatchedImageBytes = 1 << 20;

    private const int ShortTextBytes = 32;

    private readonly long[] _dimensions;
    private readonly string[] _outputs;
    private readonly int _hash;

    private BatchGroup(long[] dimensions, string[] outputs)
    {
        _dimensions = dimensions;
        _outputs = outputs;
        var hash = new HashCode();
        foreach (var dimension in dimensions)
            hash.Add(dimension);
        foreach (var output in outputs)
            hash.Add(output, StringComparer.Ordinal);
        _hash = hash.ToHashCode();
    }

    // Set for a call that must run alone.
    private bool _isAlone;

    /// <summary>Returns the group of a call whose inputs are validated and in signature order.</summary>
    public static BatchGroup Of(
        ModelSignature signature,
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs
    )
    {
        ArgumentNullException.ThrowIfNull(signature);
        ArgumentNullException.ThrowIfNull(inputs);
        ArgumentNullException.ThrowIfNull(outputs);
        List<long>? dimensions = null;
        var textBytes = 0L;
        for (var i = 0; i < inputs.Count; i++)
        {
            var declared = signature.Inputs[i].Shape;
            // Do not batch a call that has no rows, has inconsistent row counts, or overrides a default that other calls may not.
            if (
                signature.Inputs[i].Optional
                || (
                    signature.Inputs[i].Kind is ColumnKind.ImageFile
                    && inputs[i].Data.Length > MaxBatchedImageBytes
                )
                || (
                    declared is [< 0, ..]
                    && (inputs[i].Shape[0] == 0 || inputs[i].Shape[0] != inputs[0].Shape[0])
                )
            )
                return new BatchGroup([], []) { _isAlone = true };
            if (signature.Inputs[i] is { Preprocessed: true, Kind: ColumnKind.Text })
                textBytes += inputs[i].Data.Length / inputs[i].Shape[0];
            for (var d = 1; d < declared.Count; d++)
            {
                if (declared[d] < 0)
                    (dimensions ??= []).Add(inputs[i].Shape[d]);
            }
        }

        // The engine would split texts of mixed lengths into small runs. In the queue, each length keeps growing into a larger one.
        if (textBytes > 0)
            (dimensions ??= []).Add(long.Log2(Math.Max(textBytes, ShortTextBytes)));

        return dimensions is null && outputs.Count == 0
            ? Plain
            : new BatchGroup([.. dimensions ?? []], [.. outputs]);
    }

    /// <inheritdoc/>
    public bool Equals(BatchGroup? other) =>
        ReferenceEquals(this, other)
        || (
            other is not null
            && !_isAlone
            && !other._isAlone
            && _hash == other._hash
            && _dimensions.AsSpan().SequenceEqual(other._dimensions)
            && _outputs.AsSpan().SequenceEqual(other._outputs)
        );

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as BatchGroup);

    /// <inheritdoc/>
    public override int GetHashCode() => _hash;
}
