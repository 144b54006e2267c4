namespace OrleansMl.Learners.Versions;

/// <summary>A key's sums for one base version.</summary>
/// <param name="Layout">The index of the terms' names in <see cref="VersionHistory.Layouts"/>.</param>
/// <param name="Events">The number of events that the key had learned.</param>
/// <param name="Position">The position of the latest sample that the sums include.</param>
internal sealed record KeyFit(
    int BaseVersionId,
    int Layout,
    double[] Sums,
    long Events,
    long Position
);
