using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace OrleansMl.Core.Features.Segments;

/// <summary>Identifies a run of a table's rows by the columns that a view reads, so that it survives a new split and a merge of shards.</summary>
/// <param name="Affects">The times at which the rows can affect a read of the view.</param>
public sealed record RunDigest(UInt128 Hash, IReadOnlyList<TimeInterval> Affects)
{
    /// <summary>Returns one hash for a sequence of runs.</summary>
    internal static UInt128 Combine(IEnumerable<RunDigest> runs)
    {
        var hash = new XxHash128();
        foreach (var run in runs)
            hash.Append(MemoryMarshal.AsBytes([run.Hash]));
        return hash.GetCurrentHashAsUInt128();
    }
}
