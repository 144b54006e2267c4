using System.Data.Common;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tracking;

/// <summary>The bulk writes and the search SQL in which the databases differ.</summary>
internal abstract class TrackingDialect
{
    public static TrackingDialect Of(Database database) =>
        database is PostgreSqlDatabase
            ? new PostgreSqlTrackingDialect()
            : new SqliteTrackingDialect();

    /// <summary>Returns the condition that a column is in the <see cref="List{T}"/> of a parameter.</summary>
    public abstract string In(string column, string parameter);

    /// <summary>Returns the parameter value for a list of integers or strings.</summary>
    public abstract object List<T>(IEnumerable<T> values);

    /// <summary>Returns the operator and the pattern that do what MLflow's <c>LIKE</c> or <c>ILIKE</c> does, for all of Unicode.</summary>
    public abstract (string Operator, string Pattern) Like(string pattern, bool ignoreCase);

    /// <summary>Returns the operator and the pattern that find a literal substring, ignoring case.</summary>
    public abstract (string Operator, string Pattern) Contains(string text);

    /// <summary>Begins a transaction that reads one snapshot, blocks no writer, and follows the indexes in the order that a query names them.</summary>
    public abstract Task<DbTransaction> BeginReadAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    );

    /// <summary>Inserts rows in their order. A value is a <see cref="long"/>, a string or a null string.</summary>
    /// <param name="connection">A connection with a transaction.</param>
    /// <param name="target">The table and its columns: <c>name (a, b)</c>.</param>
    /// <param name="onConflict">What follows <c>ON CONFLICT</c>. If it updates, the rows must have distinct keys.</param>
    /// <param name="rows">At least one row.</param>
    public abstract Task InsertAsync(
        DbConnection connection,
        string target,
        string onConflict,
        IReadOnlyCollection<object?[]> rows,
        CancellationToken cancellationToken
    );

    /// <summary>Returns a character class with both cases of a letter; null for a character without case.</summary>
    protected static string? BothCases(char c)
    {
        var lower = char.ToLowerInvariant(c);
        var upper = char.ToUpperInvariant(c);
        return lower == upper ? null : $"[{c}{lower}{upper}]";
    }
}
