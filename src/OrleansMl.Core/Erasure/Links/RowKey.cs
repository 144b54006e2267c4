using System.IO.Hashing;
using System.Runtime.InteropServices;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Erasure.Links;

/// <summary>The columns by which a table's rows are tied to those of other tables.</summary>
/// <param name="Scope">Equal keys mean the same only within a scope, such as one model's cases. Its text is hashed and stored.</param>
/// <param name="Columns">The key's columns; none if the table lacks them.</param>
public sealed record RowKey(string Scope, KeyRole Role, params IReadOnlyList<string> Columns)
{
    /// <summary>Selects the rows that have this key; null for all.</summary>
    public Func<TracedRow, bool>? AppliesTo { get; init; }

    /// <summary>Whether rows are erased or listed by this key.</summary>
    public bool IsTarget => Role is not (KeyRole.Source or KeyRole.Origin);

    /// <summary>Returns a short hash of a key's text, for sets of millions of keys.</summary>
    public static ulong Shorten(string text) =>
        XxHash3.HashToUInt64(MemoryMarshal.AsBytes(text.AsSpan()));

    /// <summary>Returns a row's key with its scope; null if all its cells are missing.</summary>
    public string? Read(TracedRow row)
    {
        var cells = Columns.Select(column => ValueText.ToKey(row.Cell(column) ?? "")).ToList();
        return cells.Exists(cell => cell.Length > 0) ? string.Join('\0', [Scope, .. cells]) : null;
    }
}
