using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace OrleansMl.Core.Features.Corrections;

/// <summary>Says which event a row is a revision of.</summary>
/// <param name="Id">The hash of the event's identity; 0: the row has none, so it neither corrects nor is corrected.</param>
/// <param name="IsRetraction">Whether the row fails the view's filter: it replaces earlier revisions but does not count itself.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct EventRevision(UInt128 Id, bool IsRetraction)
{
    public const int IdSize = 16;
    public const int Size = IdSize + 1;

    /// <summary>Reads the revision at the end of an event's bytes.</summary>
    public static EventRevision ReadFromEnd(ReadOnlySpan<byte> content) =>
        new(BinaryPrimitives.ReadUInt128LittleEndian(content[^Size..]), content[^1] != 0);

    public void WriteTo(Span<byte> target)
    {
        BinaryPrimitives.WriteUInt128LittleEndian(target, Id);
        target[IdSize] = IsRetraction ? (byte)1 : (byte)0;
    }
}
