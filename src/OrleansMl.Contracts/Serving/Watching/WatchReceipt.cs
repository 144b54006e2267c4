using System.ComponentModel;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The response to a monitoring report.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WatchReceipt")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WatchReceipt
{
    /// <summary>
    /// The number of the most recently closed time window. A closed window accepts no more counts. The silo can stop reporting counts for
    /// all time windows up to
    /// and including <c>DurableThrough</c>.
    /// </summary>
    [Id(0)]
    public required long DurableThrough { get; init; }

    /// <summary>
    /// Whether the silo's monitoring report was accepted. A report is rejected if it uses outdated histogram bins or an outdated window
    /// length. The silo must then discard its counts.
    /// </summary>
    [Id(1)]
    public required bool Taken { get; init; }
}
