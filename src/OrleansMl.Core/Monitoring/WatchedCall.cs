using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Monitoring;

/// <summary>A completed call, copied to its own memory for later monitoring.</summary>
public sealed record WatchedCall
{
    /// <summary>The version that served the call.</summary>
    public required ModelVersionId Version { get; init; }

    /// <summary>The reference that the caller used: a number, an alias or empty.</summary>
    public required string Reference { get; init; }

    /// <summary>When the call completed.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>The caller's request ID, or a generated one.</summary>
    public required string CallId { get; init; }

    public string Caller { get; init; } = "";

    public required IReadOnlyList<InferenceTensor> Inputs { get; init; }

    /// <summary>The <see cref="LookupKeys"/> of the rows, by which an erasure finds them in the log.</summary>
    public IReadOnlyList<InferenceTensor> Keys { get; init; } = [];

    /// <summary>The cells of the inputs that hold an imputed value, and are counted as missing; null if there are none.</summary>
    public IReadOnlyList<CellNote>? Imputed { get; init; }

    public required IReadOnlyList<InferenceTensor> Outputs { get; init; }

    /// <summary>Why the call, or some rows of a table, got no prediction. Such a call has no tensors.</summary>
    public RejectionCount? Rejection { get; init; }
}
