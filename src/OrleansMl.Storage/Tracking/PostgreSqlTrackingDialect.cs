using System.Data;
using System.Data.Common;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Tracking;

/// <inheritdoc/>
internal sealed class PostgreSqlTrackingDialect : TrackingDialect
{
    // The planner's statistics describe whole tables, not one key of one experiment, and lag behind a sweep that is logging.
    // RunSearch measures selectivity itself, so the plans that read everything are switched off.
    private const string FollowIndexes = """
        SELECT set_config(name, 'off', true)
        FROM unnest(ARRAY['enable_seqscan', 'enable_bitmapscan', 'enable_sort', 'enable_hashjoin', 'enable_mergejoin', 'enable_material', 'jit']) AS name
        """;

    public override string In(string column, string parameter) => $"{column} = ANY({parameter})";

    public override object List<T>(IEnumerable<T> values) => values.ToArray();

    // Under the collation "C", ILIKE knows the cases of ASCII letters only.
    public override (string Operator, string Pattern) Like(string pattern, bool ignoreCase)
    {
        if (!ignoreCase)
            return ("LIKE", pattern.Replace(@"\", @"\\", StringComparison.Ordinal));

        var parts = pattern.Select(c =>
            c switch
            {
                '%' => ".*",
                '_' => ".",
                _ => Literal(c),
            }
        );
        return ("~", $"^{string.Concat(parts)}$");
    }

    public override (string Operator, string Pattern) Contains(string text) =>
        ("~", string.Concat(text.Select(Literal)));

    public override async Task<DbTransaction> BeginReadAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    )
    {
        var transaction = await connection.BeginTransactionAsync(
            IsolationLevel.RepeatableRead,
            cancellationToken
        );
        await connection.RunAsync(FollowIndexes, cancellationToken);
        return transaction;
    }

    public override Task InsertAsync(
        DbConnection connection,
        string target,
        string onConflict,
        IReadOnlyCollection<object?[]> rows,
        CancellationToken cancellationToken
    )
    {
        var columns = rows.First()
            .Select(
                (first, i) =>
                    (
                        Name: Invariant($"c{i}"),
                        Value: first is long ? Column<long>(i) : Column<string>(i)
                    )
            )
            .ToArray();
        var arrays = string.Join(", ", columns.Select(column => $"@{column.Name}"));
        return connection.RunAsync(
            $"INSERT INTO {target} SELECT * FROM unnest({arrays}) ON CONFLICT {onConflict}",
            cancellationToken,
            columns
        );

        object? Column<T>(int i) => rows.Select(row => (T?)row[i]).ToArray();
    }

    private static string Literal(char c) =>
        char.IsAscii(c) && !char.IsAsciiLetterOrDigit(c) ? $@"\{c}" : BothCases(c) ?? $"{c}";
}
