namespace OrleansMl.Contracts.Models;

/// <summary>The result of a <c>quantize</c> task: an INT8 version, compared with its original on the same silo and rows.</summary>
public sealed record QuantizationResult
{
    /// <summary>The INT8 version.</summary>
    public required ModelVersionId Model { get; init; }

    /// <summary>The version that was quantized.</summary>
    public required ModelVersionId Original { get; init; }

    /// <summary>The size of the INT8 version's file.</summary>
    public required long Bytes { get; init; }

    /// <summary>The size of the original's file.</summary>
    public required long OriginalBytes { get; init; }

    /// <summary>The INT8 version's median time for one row, including preprocessing but not the network.</summary>
    public required double Milliseconds { get; init; }

    /// <summary>The original's median time for one row.</summary>
    public required double OriginalMilliseconds { get; init; }

    /// <summary>The INT8 version's throughput for a batch of up to 32 rows; null if there were no such rows to measure with.</summary>
    public double? RowsPerSecond { get; init; }

    /// <summary>The original's throughput for the same batch.</summary>
    public double? OriginalRowsPerSecond { get; init; }

    /// <summary>The scores of both versions, without a significance test. Null if they were not scored; <see cref="Notes"/> then says why.</summary>
    public ModelComparison? Comparison { get; init; }

    /// <summary>The decision of the promotion rules; null if there were none.</summary>
    public Training.PromotionDecision? Promotion { get; init; }

    /// <summary>Remarks about the INT8 version and the measurements.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
