using System.Runtime.InteropServices;

namespace OrleansMl.Core.Features.Segments;

/// <summary>Consecutive events of one key in one file.</summary>
/// <param name="File">The file's index.</param>
/// <param name="Position">The block's position in the file.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct BlockSlice(int File, long Position, int Start, int End)
{
    public int Count => End - Start;
}
