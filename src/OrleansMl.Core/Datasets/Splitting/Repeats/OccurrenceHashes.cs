using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Datasets.Splitting.Repeats;

/// <summary>Derives the hashes by which the occurrences of one row are split independently of each other.</summary>
public static class OccurrenceHashes
{
    /// <summary>Returns the hash of a row's nth occurrence. The first, 0, has the row's own.</summary>
    public static ulong Of(ulong rowHash, long occurrence) =>
        occurrence == 0 ? rowHash : SplitMix64.Hash(rowHash ^ SplitMix64.Hash((ulong)occurrence));

    /// <summary>Returns a hash for a row whose earlier occurrences are unknown.</summary>
    /// <param name="parentVersion">The version that is appended to; 0 for an import.</param>
    /// <param name="number">A number that no equal row of this import has.</param>
    public static ulong Of(ulong rowHash, int parentVersion, long number) =>
        Of(Of(rowHash, -parentVersion), number);

    /// <summary>Returns a number from 0 to below 1 that is fixed for a hash, and independent of its split.</summary>
    public static double Draw(ulong hash) => SplitMix64.ToUnit(SplitMix64.Hash(~hash));
}
