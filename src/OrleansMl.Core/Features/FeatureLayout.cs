using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Features.Corrections;

namespace OrleansMl.Core.Features;

/// <summary>
/// How an event of a view lies in memory and in files: its moment, from when it was known, which values are missing, then each value in
/// 8 bytes. A text's are its place behind the event and its length. Immutable.
/// </summary>
public sealed class FeatureLayout
{
    /// <summary>The layout of events with these values.</summary>
    /// <param name="kinds">What each value is.</param>
    /// <param name="hasKnown">Whether events have a moment from which they were known; else that was at once.</param>
    public FeatureLayout(IReadOnlyList<ColumnKind> kinds, bool hasKnown)
    {
        ArgumentNullException.ThrowIfNull(kinds);
        (Kinds, HasKnown) = (kinds, hasKnown);
        MissingAt = hasKnown ? 2 * sizeof(long) : sizeof(long);
        ValuesAt = MissingAt + ((kinds.Count + 63) / 64 * sizeof(long));
        EventSize = ValuesAt + (kinds.Count * sizeof(long));
    }

    /// <summary>What each value is.</summary>
    public IReadOnlyList<ColumnKind> Kinds { get; }

    /// <summary>Whether events have a moment from which they were known.</summary>
    public bool HasKnown { get; }

    /// <summary>How the writer resolves corrections. Readers do not need it: a block stores the result.</summary>
    public CorrectionRule Corrections { get; init; }

    /// <summary>Bytes of an event without its texts.</summary>
    public int EventSize { get; }

    /// <summary>Bytes of the <see cref="EventRevision"/> that follows an event's texts until the event is put into a block.</summary>
    internal int RevisionSize => Corrections is CorrectionRule.None ? 0 : EventRevision.Size;

    internal int MissingAt { get; }

    internal int ValuesAt { get; }
}
