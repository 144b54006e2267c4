using System.Data.Common;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Serving.Predictions;

/// <summary>Makes the database reject the last statement of some transactions, as if their commits had failed.</summary>
internal static class FailingCommits
{
    /// <summary>PostgreSQL fails at the commit itself, and SQLite when the statistics are written.</summary>
    public static async Task StartAsync(Database database, CancellationToken token)
    {
        if (database is PostgreSqlDatabase)
            await database.RunAsync(
                "test",
                """
                CREATE SEQUENCE attempt;
                CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN
                    IF nextval('attempt') % 7 = 0 THEN RAISE EXCEPTION 'injected'; END IF;
                    RETURN NULL;
                END $$;
                CREATE CONSTRAINT TRIGGER fail AFTER UPDATE ON oml_stream DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION fail();
                """,
                token
            );
        else
            await database.RunAsync(
                "test",
                "CREATE TRIGGER fail AFTER UPDATE OF tally ON oml_quality_sums WHEN abs(random()) % 6 = 0 BEGIN SELECT RAISE(ABORT, 'injected'); END",
                token
            );
    }

    /// <summary>Repeats an operation until it is committed, as its caller would.</summary>
    public static async Task<T> RepeatAsync<T>(Func<Task<T>> operation, Action onFailure)
    {
        while (true)
        {
            try
            {
                return await operation();
            }
            catch (Exception error)
                when ((error as DbException ?? error.InnerException)?.Message.Contains(
                        "injected",
                        StringComparison.Ordinal
                    )
                        is true
                )
            {
                onFailure();
            }
        }
    }
}
