using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Operations;

public sealed class PgBouncerTests(PostgresServer postgres)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("session")]
    [InlineData("transaction")]
    public async Task Silos_work_behind_PgBouncer_and_detect_whether_notifications_pass(string mode)
    {
        await using var database = await TestDatabase.CreateAsync(
            DatabaseProvider.PostgreSql,
            postgres,
            migrate: false
        );
        await using var bouncer = await PgBouncer.StartAsync(
            database.Options.Database.ConnectionString,
            mode
        );
        database.Options.Database.ConnectionString = bouncer.ConnectionString;
        database.Options.Database.IdleTransactionSeconds = 1;
        await using var services = database.Build();
        await services.GetRequiredService<IDatabaseMigrator>().MigrateAsync(Token);
        var sessions = services.GetRequiredService<Database>();

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var (listening, heard) = (new TaskCompletionSource(), new TaskCompletionSource<string>());
        var listen = sessions.ListenAsync(
            listening.SetResult,
            topic => heard.TrySetResult(topic),
            stop.Token
        );
        if (mode == "session")
        {
            await listening.Task.WaitAsync(Token);
            await sessions.NotifyAsync(["clicks"], Token);
            Assert.Equal("clicks", await heard.Task.WaitAsync(Token));
        }
        else
        {
            var error = await Assert.ThrowsAsync<NotSupportedException>(() => listen);
            Assert.Contains("pool_mode = session", error.Message, StringComparison.Ordinal);
        }

        // A client that stops within a transaction loses its locks, whoever's session it had.
        var metrics = services.GetRequiredService<ITrainingMetricsStore>();
        var run = new TrainingRunId("run");
        await metrics.BeginAttemptAsync(run, 1, 0, Token);
        await using var stopped = await sessions.OpenAsync(Token);
        await using var transaction = await sessions.BeginAsync(stopped, Token);
        await stopped.ScalarAsync(
            "SELECT attempt FROM oml_training_fence WHERE run = 'run' FOR UPDATE",
            Token
        );
        await metrics.BeginAttemptAsync(run, 2, 0, Token);
        await Assert.ThrowsAnyAsync<DbException>(() => stopped.ScalarAsync("SELECT 1", Token));
        await stop.CancelAsync();
        await Task.WhenAny(listen);
    }
}
