using System.Runtime.InteropServices;

namespace OrleansMl.Connectors.Sql;

/// <summary>Identifies a row by its cursor value and a hash of its key, or of all its values.</summary>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct RowMark(long Cursor, ulong Hash);
