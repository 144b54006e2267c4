using static System.FormattableString;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>Collects the columns and callbacks that translated expressions refer to. Users' names never reach SQLite.</summary>
internal sealed class SqliteWriter
{
    /// <summary>The schema positions of the columns in use; the i-th is called <c>c{i}</c>.</summary>
    public List<int> Columns { get; } = [];

    /// <summary>The callbacks in use; see <see cref="CallbackName"/>.</summary>
    public List<SqlCallback> Callbacks { get; } = [];

    /// <summary>A name that the lexer cannot produce, so users cannot call a callback.</summary>
    public static string CallbackName(int index) => Invariant($"#{index}");

    public string NameOf(int column)
    {
        if (!Columns.Contains(column))
            Columns.Add(column);
        return Invariant($"c{Columns.IndexOf(column)}");
    }

    public string NameOf(SqlCallback callback)
    {
        Callbacks.Add(callback);
        return $"\"{CallbackName(Callbacks.Count - 1)}\"";
    }
}
