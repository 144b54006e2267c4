using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Datasets.Identity;

namespace OrleansMl.Labeling.Manual.Ledger;

/// <summary>
/// The durable history of each labeling's manual labels, with one entry per command. An import of a million labels is a single
/// entry, so it is atomic and holds the database's write lock only briefly. Implemented by OrleansMl.Storage.
/// </summary>
public interface ILabelLog
{
    /// <summary>The most edits that one labeling's history can hold, which bounds the memory that a silo needs for it.</summary>
    const int MaxEdits = 10_000_000;

    /// <summary>Appends a command's edits, and returns once they are durable. A repeated command returns its first receipt.</summary>
    /// <exception cref="Contracts.ConflictException">The command's ID was used for other content, or the history is full.</exception>
    Task<LabelReceipt> AppendAsync(
        string labeling,
        LabelCommand command,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the current revision and that of the last deletion; both are 0 if nothing was ever written.</summary>
    Task<(long Revision, long DeletedAt)> GetHeadAsync(
        string labeling,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the encoded edits of the revisions after <paramref name="after"/> and up to <paramref name="through"/>, oldest first.</summary>
    Task<IReadOnlyList<byte[]>> ReadAsync(
        string labeling,
        long after,
        long through,
        CancellationToken cancellationToken
    );

    /// <summary>Deletes the history. The revision keeps growing, so that caches notice.</summary>
    Task DeleteAsync(string labeling, CancellationToken cancellationToken);

    /// <summary>Removes the edits of some rows from the history. Caches treat this as a deletion, and read the history again.</summary>
    Task EraseAsync(string labeling, IReadOnlySet<RowId> rows, CancellationToken cancellationToken);
}
