using System.Runtime.InteropServices;

namespace OrleansMl.Core.Reports.Performance.Slices;

/// <summary>Consecutive bins of a column.</summary>
/// <param name="From">The first bin.</param>
/// <param name="To">The bin after the last one.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct BinRange(int From, int To)
{
    public bool Contains(int bin) => bin >= From && bin < To;
}
