using System.Runtime.InteropServices;

namespace OrleansMl.Connectors.Sql;

/// <summary>Identifies one state of a row.</summary>
/// <param name="Key">The hash of its key. Without a key, that of its first column, which is usually its ID.</param>
/// <param name="Values">The hash of all its values.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct RowMark(long Cursor, ulong Key, ulong Values);
