using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Security;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Prediction;

/// <summary>The target model and the caller of an inference request, independent of its entry point.</summary>
/// <param name="Reference">A version number, an alias or <c>latest</c>. If empty, resolves by the traffic policy, then the <c>champion</c> alias, then the newest version.</param>
/// <param name="Key">The optional key that keeps a caller on one version of a traffic split.</param>
public readonly record struct InferenceCall(
    string Model,
    string Reference,
    string? Key = null,
    string Caller = ""
)
{
    /// <summary>Whether an application chose the version by its number, and would fail without it. The cluster's own calls also use numbers.</summary>
    public bool NamesVersion { get; init; }

    /// <summary>The permissions of the caller; null for code in a silo.</summary>
    public AccessGrant? Grant { get; init; }

    /// <summary>Whether the rows were joined with their features already, so that a missing feature value must stay missing.</summary>
    public bool IsJoined { get; init; }

    /// <summary>The cells that were missing before a value was imputed, by their row in the request; null if there are none.</summary>
    public IReadOnlyList<CellNote>? Imputed { get; init; }

    /// <summary>The <see cref="LookupKeys"/> of the rows, for the payload log; null if the model has no feature view or no log.</summary>
    public IReadOnlyList<InferenceTensor>? Keys { get; init; }

    /// <summary>Whether the call only tries or evaluates the model, so that monitoring and the payload log must not count the call.</summary>
    public bool IsUnmonitored { get; init; }

    /// <summary>Whether the rows are a batch of a file or a job, whose size and low priority would distort a version's latency.</summary>
    public bool IsBatch { get; init; }

    /// <summary>Whether the call is a part of another prediction, which accounts for its latency and errors.</summary>
    public bool IsNested { get; init; }

    /// <summary>The columns that continuous training stores in addition to the inputs; null if there are none.</summary>
    public IReadOnlyList<KeptColumn>? Kept { get; init; }
}
