using System.CommandLine;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets.Sources;

namespace OrleansMl.Cli.Datasets;

/// <summary>The options that name a query or a prefix instead of files.</summary>
internal sealed class SourceFlags(Command command, bool hasCursor)
{
    private readonly Option<string?> _query = command.Option<string?>(
        "--query SQL",
        "The SELECT statement to run on a database connection."
    );
    private readonly Option<string?> _prefix = command.Option<string?>(
        "--prefix PREFIX",
        "The prefix of the objects to read from a bucket connection."
    );
    private readonly Option<string?>? _cursor = hasCursor
        ? command.Option<string?>(
            "--cursor COLUMN",
            "An integer, date or timestamp column that grows as rows are added. Syncs use it to find new rows."
        )
        : null;
    private readonly Option<string[]>? _key = hasCursor
        ? command.Option<string[]>(
            "--key COLUMN",
            "A column that identifies a row, so that an update replaces it. You can repeat this option."
        )
        : null;
    private readonly Option<int?>? _lookback = hasCursor
        ? command.Option<int?>(
            "--lookback ROWS",
            "How many of the newest rows a sync reads again to find rows that were committed late. Default: 10000."
        )
        : null;

    public Option<string?> Connection { get; } =
        command.Option<string?>(
            "--connection NAME",
            "The database or bucket to read from. See 'oml connection list'."
        );

    /// <summary>Returns null if no option is given. Without a connection, the options modify the source that <paramref name="getLast"/> returns.</summary>
    public async Task<DatasetSource?> ReadAsync(
        CliSession session,
        Func<Task<DatasetSource?>>? getLast = null
    )
    {
        var given = new DatasetSource
        {
            Connection = session.Get(Connection) ?? "",
            Query = session.Get(_query),
            Prefix = session.Get(_prefix),
            Cursor = _cursor is null ? null : session.Get(_cursor),
            Key = _key is not null && session.Get(_key) is [_, ..] key ? key : null,
            Lookback = _lookback is null ? null : session.Get(_lookback),
        };
        if (session.Get(Connection) is not null)
            return given;
        if (given == new DatasetSource { Connection = "" })
            return null;

        if (getLast is null || await getLast() is not { } last)
            throw new InvalidInputException(
                "A query, prefix or cursor requires --connection. See 'oml connection list'."
            );

        return last with
        {
            Query = given.Query ?? last.Query,
            Prefix = given.Prefix ?? last.Prefix,
            Cursor = given.Cursor ?? last.Cursor,
            Key = given.Key ?? last.Key,
            Lookback = given.Lookback ?? last.Lookback,
        };
    }
}
